package ingest

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/memo"
	"github.com/codegraphdb/codegraph/ingest/scip"
)

// The phases of a run, in their order.
const (
	PhaseScan    = "scan"    // reading files, collecting definitions
	PhaseLink    = "link"    // joining them
	PhaseIndex   = "index"   // pairing them with what SCIP indexes define; only if there are any
	PhaseResolve = "resolve" // resolving references, handing facts over
)

// Progress says how far a run is.
type Progress struct {
	Phase   string
	Files   int           // done in this phase
	Total   int           // files of this phase
	Lines   int64         // lines of the files done
	Rate    float64       // lines per second in this phase
	Elapsed time.Duration // since the run began
	Left    time.Duration // guess for this phase; zero if there is none
}

// PhaseTime is how long a phase took.
type PhaseTime struct {
	Phase string
	Took  time.Duration
}

// Report is what a run did.
type Report struct {
	Files       int                      // all files that have facts
	Parsed      int                      // files whose contents were understood, at least in part
	Lines       int64                    // lines of all files that were read
	StoredLines int64                    // lines of files whose facts the sink took
	Generated   int                      // parsed files that say they are generated
	Skipped     map[string]int           // files by reason
	SkippedCode int                      // those of them that may hold code of the project
	Partial     []string                 // paths of files with errors of syntax, the first maxListed
	PartialAll  int                      // how many there are
	GapFamilies graph.LanguageSet        // whose code the skipped and partial files may call
	Unrecorded  graph.LanguageSet        // the same without templates, which the record of uses has
	Vertices    int                      // distinct vertices
	Kinds       map[graph.VertexKind]int // distinct vertices by kind
	Edges       map[graph.EdgeType]int   // distinct edges per file
	Unresolved  int                      // calls whose target is not known
	Ignored     int                      // files that ignore files leave out
	Defects     []Defect                 // files that made a part of this program fail, by path
	Touched     []string                 // files that somebody changed since Discover looked at them
	Phases      []PhaseTime
	Remembered
	IndexReport
}

// Remembered is what a run that Options.Remember asks for adds to its report.
type Remembered struct {
	Memory     *Memory
	Again      int      // files that were resolved, if an earlier run remembered the others
	Changed    []string // what others may ask of files and that changed since then
	Dependents int      // files that did not change, but may say something else because of that
}

// IndexReport is what a run did with SCIP indexes.
type IndexReport struct {
	Documents   int            // that were taken in
	LeftOut     map[string]int // documents that were not, by reason
	LeftOutList []LeftOut      // the first maxListed of them by path
	Resolved    int            // calls whose target is known from an index only
	Odd         int            // places and symbols of documents that make no sense
}

const maxListed = 100

// EdgeCount returns the number of edges of all types.
func (r *Report) EdgeCount() int {
	n := 0
	for _, c := range r.Edges {
		n += c
	}
	return n
}

// ledger gathers a report and tells about progress.
type ledger struct {
	opts  Options
	begun time.Time

	mu         sync.Mutex // guards what follows
	report     Report
	seen       map[graph.VertexID]graph.VertexKind
	progress   Progress
	phaseBegun time.Time
	told       time.Time
}

func newLedger(p *Project, opts Options) *ledger {
	l := &ledger{opts: opts, begun: opts.Now(), seen: map[graph.VertexID]graph.VertexKind{},
		report: Report{Skipped: map[string]int{}, Kinds: map[graph.VertexKind]int{},
			Edges: map[graph.EdgeType]int{}, Ignored: p.Ignored,
			IndexReport: IndexReport{LeftOut: map[string]int{}}}}
	for _, d := range p.indexes.left {
		l.leftOut(d)
	}
	l.report.Defects = slices.Clone(p.defects)
	return l
}

// failed records a file that made a part of this program fail.
func (l *ledger) failed(d Defect) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.report.Defects = append(l.report.Defects, d)
}

// touched records a file that is not what it was when the revision was named.
func (l *ledger) touched(path string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.report.Touched = append(l.report.Touched, path)
}

// leftOut records a document that is not taken in.
func (l *ledger) leftOut(d LeftOut) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.report.LeftOut[d.Reason]++
	l.report.LeftOutList = append(l.report.LeftOutList, d)
}

// indexed counts what the documents of a file gave.
func (l *ledger) indexed(layer *scip.Layer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, err := range layer.Left {
		if err == nil {
			l.report.Documents++
		}
	}
	l.report.Resolved += layer.Resolved
	l.report.Odd += layer.Odd
	for t, n := range layer.New { // an edge that our parse has, too, counts once
		l.report.Edges[t] += n
	}
	for i := range layer.Facts.Vertices {
		l.sawLocked(layer.Facts.Vertices[i].ID, layer.Facts.Vertices[i].Kind)
	}
}

// sawLocked counts a vertex once. REQUIRES: l.mu.
func (l *ledger) sawLocked(id graph.VertexID, kind graph.VertexKind) {
	if k, ok := l.seen[id]; !ok || kind < k { // fragments may differ; the order must not
		l.seen[id] = kind
	}
}

// begin starts a phase.
func (l *ledger) begin(phase string, total int) {
	l.end()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.phaseBegun = l.opts.Now()
	l.progress = Progress{Phase: phase, Total: total}
	l.told = time.Time{}
	l.tellLocked(l.phaseBegun)
}

// end ends the phase that runs.
func (l *ledger) end() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.progress.Phase == "" {
		return
	}
	now := l.opts.Now()
	l.told = time.Time{}
	l.tellLocked(now)
	l.report.Phases = append(l.report.Phases, PhaseTime{l.progress.Phase, now.Sub(l.phaseBegun)})
	l.progress.Phase = ""
}

// step counts one file of the phase.
func (l *ledger) step(lines uint32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.progress.Files++
	l.progress.Lines += int64(lines)
	l.tellLocked(l.opts.Now())
}

// tellLocked calls Progress unless it was called a moment ago. REQUIRES: l.mu.
func (l *ledger) tellLocked(now time.Time) {
	const often = 200 * time.Millisecond
	if l.opts.Progress == nil || !l.told.IsZero() && now.Sub(l.told) < often {
		return
	}
	l.told = now
	p := l.progress
	p.Elapsed = now.Sub(l.begun)
	if spent := now.Sub(l.phaseBegun).Seconds(); spent > 0 {
		p.Rate = float64(p.Lines) / spent
		if p.Files > 0 {
			left := spent / float64(p.Files) * float64(p.Total-p.Files)
			p.Left = time.Duration(left * float64(time.Second))
		}
	}
	l.opts.Progress(p)
}

// finish ends the last phase and returns the report.
func (l *ledger) finish() *Report {
	l.end()
	r := &l.report
	r.Vertices = len(l.seen)
	for _, k := range l.seen {
		r.Kinds[k]++
	}
	slices.Sort(r.Partial)
	r.Partial = r.Partial[:min(len(r.Partial), maxListed)]
	slices.SortFunc(r.LeftOutList, func(a, b LeftOut) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Reason, b.Reason))
	})
	r.LeftOutList = r.LeftOutList[:min(len(r.LeftOutList), maxListed)]
	slices.SortFunc(r.Defects, func(a, b Defect) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.What, b.What))
	})
	slices.Sort(r.Touched)
	return r
}

// stored counts facts that the sink took.
func (l *ledger) stored(f *graph.OwnerFacts, generated bool) {
	t := memo.TallyOf(f, generated)
	l.count(f.Path, &t)
}

// count counts what a file or directory says, now or since an earlier run.
func (l *ledger) count(path string, t *memo.Tally) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := &l.report
	for _, v := range t.Vertices {
		l.sawLocked(v.ID, v.Kind)
	}
	for _, e := range t.Edges {
		r.Edges[e.Type] += e.Count
	}
	r.Unresolved += int(t.Unresolved)
	if t.Status == graph.StatusNone { // a directory
		return
	}
	r.Files++
	r.Lines += int64(t.Lines)
	switch t.Status {
	case graph.StatusSkipped:
		r.Skipped[t.Reason]++
		if hidesCode(path, t.Lang, t.Reason) {
			r.SkippedCode++
			r.GapFamilies |= gapFamilies(path, t.Lang, t.Reason)
			r.Unrecorded |= unrecordedFamilies(path, t.Lang, t.Reason)
		}
		return
	case graph.StatusPartial:
		r.PartialAll++
		r.GapFamilies |= gapFamilies(path, t.Lang, t.Reason)
		r.Unrecorded |= unrecordedFamilies(path, t.Lang, t.Reason)
		r.Partial = append(r.Partial, path)
	}
	if t.Lang == "" { // a text, with nothing to parse
		return
	}
	r.Parsed++
	r.StoredLines += int64(t.Lines)
	if t.Generated {
		r.Generated++
	}
}
