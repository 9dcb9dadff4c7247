package resolve

// Score counts what was right, what was said and is wrong, and what is missing.
type Score struct {
	Right  int `json:"right"`
	Wrong  int `json:"wrong"`
	Missed int `json:"missed"`
}

func (s *Score) add(o Score) {
	s.Right += o.Right
	s.Wrong += o.Wrong
	s.Missed += o.Missed
}

// Precision is the part of what was said that is right.
func (s Score) Precision() float64 { return rate(s.Right, s.Wrong) }

// Recall is the part of what is true that was said.
func (s Score) Recall() float64 { return rate(s.Right, s.Missed) }

func rate(right, other int) float64 {
	if right == 0 { // also if there was nothing to grade (RE5)
		return 0
	}
	return float64(right) / float64(right+other)
}

// Result is how one tree, or all of a language, did.
type Result struct {
	Language   string `json:"language"`
	Repository string `json:"repository,omitempty"`
	Files      int    `json:"files"`       // graded
	Found      Score  `json:"definitions"` // by the place of the name
	Keys       Score  `json:"keys"`        // of those found
	LeftOut    int    `json:"left_out"`    // definitions that are not graded
	Calls      Score  `json:"calls"`       // callee in the tree
	External   Score  `json:"external"`    // callee outside
	Unbound    int    `json:"unbound"`     // calls that the compiler does not bind
	Implements Score  `json:"implements"`
	Imports    Score  `json:"imports"`
	References Score  `json:"references"`

	Application bool    `json:"application,omitempty"`
	Answers     Answers `json:"callers"`
}

func (r *Result) add(o *Result) {
	r.Files += o.Files
	r.LeftOut += o.LeftOut
	r.Unbound += o.Unbound
	r.Answers.Functions += o.Answers.Functions
	r.Answers.Complete += o.Answers.Complete
	r.Answers.Lacking += o.Answers.Lacking
	mine, theirs := r.scores(), o.scores()
	for i := range mine {
		mine[i].add(*theirs[i])
	}
}

func (r *Result) scores() []*Score {
	return []*Score{&r.Found, &r.Keys, &r.Calls, &r.External, &r.Implements, &r.Imports, &r.References}
}

// bar is what a language must reach.
type bar struct {
	precision, recall, found, keys float64
}

var bars = map[string]bar{
	"go":         {0.97, 0.95, 0.995, 0.98},
	"typescript": {0.97, 0.90, 0.995, 0.98},
	"python":     {0.97, 0.85, 0.995, 0.98},
	"java":       {0.97, 0.90, 0.995, 0.98},
	"c":          {0.97, 0.95, 0.995, 0},
	"cpp":        {0.97, 0, 0.995, 0}, // recall is published; scip-clang is not to be had
	"rust":       {0.97, 0, 0.995, 0}, // recall is published; no index with keys is to be had
}

// missed names the bars that a language does not reach.
func (r *Result) missed() []string {
	type measure struct {
		name     string
		got, bar float64
	}
	b, prefix := bars[r.Language], r.Language+"_"
	measures := []measure{
		{"call_precision", r.Calls.Precision(), b.precision},
		{"call_recall", r.Calls.Recall(), b.recall},
		{"definitions", r.Found.Recall(), b.found},
		{"keys", r.Keys.Precision(), b.keys},
	}
	if a := r.Answers; r.Application {
		prefix += "applications_"
		measures = []measure{
			{"complete", rate(a.Complete, a.Functions-a.Complete), 0.80},
			{"complete_is_true", rate(a.Complete-a.Lacking, a.Lacking), 0.995},
			{"external_precision", r.External.Precision(), 0.97},
		}
	}
	var out []string
	for _, m := range measures {
		if m.got < m.bar {
			out = append(out, prefix+m.name)
		}
	}
	return out
}
