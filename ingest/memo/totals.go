package memo

import "github.com/codegraphdb/codegraph/graph"

// Totals count what the files of a tree say, and follow when one of them says something else.
type Totals struct {
	Files, Skipped, Partial, Lines, Edges, Unresolved int

	// Counts selects the skipped files that Skipped counts; nil selects all.
	Counts func(path, language, reason string) bool
	// Families tells which languages a skipped or partial file affects; it may be nil.
	Families func(path, language, reason string) graph.LanguageSet
	// Unrecorded is the same for the record of uses; it is set together with Families.
	Unrecorded func(path, language, reason string) graph.LanguageSet

	unrecorded map[graph.LanguageSet]int
	gaps       map[graph.LanguageSet]int // files that affect each set
	vertices   map[graph.VertexID]int    // files that describe each
}

// Vertices returns how many distinct vertices there are.
func (t *Totals) Vertices() int { return len(t.vertices) }

// GapFamilies returns the languages that the skipped and partial files affect.
func (t *Totals) GapFamilies() graph.LanguageSet { return union(t.gaps) }

// UnrecordedFamilies returns the languages whose record of uses those files leave incomplete.
func (t *Totals) UnrecordedFamilies() graph.LanguageSet { return union(t.unrecorded) }

func union(gaps map[graph.LanguageSet]int) (all graph.LanguageSet) {
	for set, files := range gaps {
		if files > 0 {
			all |= set
		}
	}
	return all
}

func (t *Totals) countGap(f *File, sign int) {
	if t.Families != nil {
		t.gaps[t.Families(f.Path, f.Tally.Lang, f.Tally.Reason)] += sign
		t.unrecorded[t.Unrecorded(f.Path, f.Tally.Lang, f.Tally.Reason)] += sign
	}
}

// Count adds what a file says, or with -1 takes it away.
func (t *Totals) Count(f *File, sign int) {
	if t.vertices == nil {
		t.vertices, t.gaps = map[graph.VertexID]int{}, map[graph.LanguageSet]int{}
		t.unrecorded = map[graph.LanguageSet]int{}
	}
	y := &f.Tally
	for _, v := range y.Vertices {
		if t.vertices[v.ID] += sign; t.vertices[v.ID] == 0 {
			delete(t.vertices, v.ID)
		}
	}
	for _, e := range y.Edges {
		t.Edges += sign * e.Count
	}
	t.Unresolved += sign * int(y.Unresolved)
	if y.Status == graph.StatusNone { // a directory
		return
	}
	t.Files += sign
	switch {
	case y.Status == graph.StatusSkipped:
		if t.Counts == nil || t.Counts(f.Path, y.Lang, y.Reason) {
			t.Skipped += sign
			t.countGap(f, sign)
		}
		return
	case y.Status == graph.StatusPartial:
		t.Partial += sign
		t.countGap(f, sign)
	}
	if y.Lang != "" {
		t.Lines += sign * int(y.Lines)
	}
}
