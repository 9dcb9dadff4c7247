package ingest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/cpp"
	"github.com/codegraphdb/codegraph/ingest/ecma"
	"github.com/codegraphdb/codegraph/ingest/golang"
	"github.com/codegraphdb/codegraph/ingest/java"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/python"
	"github.com/codegraphdb/codegraph/ingest/routes"
	"github.com/codegraphdb/codegraph/ingest/scip"
	"github.com/codegraphdb/codegraph/ingest/tables"
	"github.com/codegraphdb/codegraph/ingest/tested"
)

// Sink takes facts. Put is called from several goroutines at once, in no particular order, once for
// every file and directory. It may block, and keep the facts, but must not change them.
type Sink interface {
	Put(ctx context.Context, f *graph.OwnerFacts) error
}

// SourceSink is a Sink that also wants the text of files. PutSource then replaces Put for the facts
// that hold a file's definitions. It must not keep or change the text.
type SourceSink interface {
	PutSource(ctx context.Context, f *graph.OwnerFacts, text []byte) error
}

// put passes facts to a sink, with the file's text if there is one.
func put(ctx context.Context, sink Sink, f *graph.OwnerFacts, text []byte) error {
	if s, ok := sink.(SourceSink); ok && len(text) > 0 {
		return s.PutSource(ctx, f, text)
	}
	return sink.Put(ctx, f)
}

// runner is one run.
type runner struct {
	project   *Project
	opts      Options
	sink      Sink
	contents  *contents
	ledger    *ledger
	analyzers map[string]lang.Analyzer
	names     *scip.Names
	states    []fileState // by index in project.Files
	track     *tracker    // nil if nothing is to be remembered
	said      *said       // of files that were saved; nil during the run
}

// fileState is what the first pass found out about a file.
type fileState struct {
	skip      string // why it is skipped; "" if not
	partial   string // what of it is not understood
	generated bool
	recorded  bool // it is a template or configuration, whose contents are there too
	kept      bool // its contents are there for the next pass
	lines     uint32
	hash      [16]byte
}

// Run reads the project's files and hands their facts to the sink. The project is read once and can
// be run again. An error ends the run; what the sink took until then stands for nothing.
func Run(ctx context.Context, p *Project, opts Options, sink Sink) (*Report, error) {
	r := newRunner(p, opts.withDefaults(), sink)
	defer r.contents.close()
	if err := r.run(ctx); err != nil {
		return nil, err
	}
	report := r.ledger.finish()
	if r.track != nil {
		r.track.report(report)
		report.Memory = r.track.memory(ctx, r)
	}
	return report, nil
}

func newRunner(p *Project, opts Options, sink Sink) *runner {
	r := &runner{project: p, opts: opts, sink: sink, contents: newContents(opts),
		ledger: newLedger(p, opts), names: scip.NewNames(), states: make([]fileState, len(p.Files))}
	if r.opts.Trees == nil {
		r.opts.Trees = newTrees(r.contents)
	}
	base := lang.Base{Repo: opts.Repo, Root: baseOf(filepath.ToSlash(p.Root)), Units: r.units(),
		Paths: p.paths, Includes: p.includes, Defines: p.defines, DropReceivers: opts.DropReceivers,
		Dependencies: p.dependencies, ImportRoots: p.importRoots}
	r.analyzers = analyzers(base)
	if opts.Remember && len(p.indexes.documents) == 0 {
		r.track = newTracker(r, base)
	}
	return r
}

// analyzers returns an analyzer for each language of languageOf. Languages of one family share one.
func analyzers(base lang.Base) map[string]lang.Analyzer {
	js, c := ecma.New(base), cpp.New(base)
	all := map[string]lang.Analyzer{"go": golang.New(base), "python": python.New(base),
		"javascript": js, "typescript": js, "tsx": js, "java": java.New(base), "c": c, "cpp": c}
	maps.Copy(all, tables.New(base))
	return all
}

// units returns the packages of the tree with the names that they have in symbol keys.
func (r *runner) units() []lang.Unit {
	own := "repo:" + strconv.FormatUint(uint64(r.opts.Repo), 10)
	units := slices.Clone(r.project.units)
	for i := range units {
		u := &units[i]
		u.Package = u.Name
		switch {
		case u.Name == "":
			u.Package = own
		case fixture(u.Dir), r.opts.Foreign != nil && r.opts.Foreign(u.Manager, u.Name):
			u.Package = own + "/" + u.Name
		}
	}
	separateNamesakes(units, own)
	return units
}

func (r *runner) run(ctx context.Context) error {
	n := len(r.project.Files)
	r.ledger.begin(PhaseScan, n)
	if err := r.each(ctx, r.scan); err != nil {
		return err
	}
	r.ledger.begin(PhaseLink, 0)
	for _, a := range r.distinct() {
		_, err := guard(func() (lang.Result, error) { return lang.Result{}, a.Link(ctx) })
		if f, ok := err.(*failure); ok { // it is of no file, so there is nothing to skip
			err = graph.Errorf("ingest.Run", graph.KindInternal, "joining definitions failed: %s", f.what)
		}
		if err != nil {
			return r.canceled(ctx, err)
		}
	}
	if len(r.project.indexes.documents) > 0 {
		r.ledger.begin(PhaseIndex, n)
		if err := r.each(ctx, r.learn); err != nil {
			return err
		}
	}
	dirs := r.directories()
	if r.track != nil {
		if err := r.compare(ctx, dirs); err != nil {
			return r.canceled(ctx, err)
		}
	}
	r.ledger.begin(PhaseResolve, n)
	if err := r.putDirectories(ctx, dirs); err != nil {
		return err
	}
	return r.each(ctx, r.resolve)
}

// distinct returns each analyzer once, in a fixed order.
func (r *runner) distinct() []lang.Analyzer {
	names := make([]string, 0, len(r.analyzers))
	for name := range r.analyzers {
		names = append(names, name)
	}
	slices.Sort(names)
	var out []lang.Analyzer
	for _, name := range names {
		if a := r.analyzers[name]; a != nil && !slices.Contains(out, a) {
			out = append(out, a)
		}
	}
	return out
}

// fileFunc does something with the file of an index.
type fileFunc func(context.Context, *lang.Parser, int) error

// each calls fn for every file, from the run's workers.
func (r *runner) each(ctx context.Context, fn fileFunc) error {
	g, gctx := errgroup.WithContext(ctx)
	next := make(chan int, r.opts.Workers)
	g.Go(func() error {
		defer close(next)
		for i := range r.project.Files {
			select {
			case next <- i:
			case <-gctx.Done():
				return gctx.Err()
			}
		}
		return nil
	})
	for range r.opts.Workers {
		g.Go(func() error {
			p := lang.NewParser(r.opts.FileTime)
			p.Trees = r.opts.Trees
			defer p.Close()
			for i := range next {
				if err := fn(gctx, p, i); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return r.canceled(ctx, g.Wait())
}

// canceled names the cause if the run was given up.
func (r *runner) canceled(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return graph.Errorf("ingest.Run", graph.KindCanceled, "reading %s was aborted: %w",
			r.project.Root, context.Cause(ctx))
	}
	return err
}

// scan is the first pass over one file.
func (r *runner) scan(ctx context.Context, p *lang.Parser, i int) error {
	err := r.scanFile(ctx, p, i)
	if f := &r.project.Files[i]; f.Skip == "" && r.project.touched(f) {
		r.ledger.touched(f.Path)
	}
	return err
}

func (r *runner) scanFile(ctx context.Context, p *lang.Parser, i int) error {
	f, s := &r.project.Files[i], &r.states[i]
	s.skip = f.Skip
	if f.plain() || s.skip == SkipLanguage {
		if skip := r.project.sniff(f.Path); skip != "" && !readAnyway(f.Path, skip) {
			s.skip = skip
		}
	}
	if s.skip != "" || f.plain() {
		if f.broken {
			s.partial = "manifest does not parse"
		}
		s.hash = sizeHash(s.skip, f.Size)
		err := r.keepForIndex(i)
		if err == nil {
			err = r.keepForUses(i)
		}
		r.ledger.step(s.lines)
		return err
	}
	var data []byte
	if data, s.skip = r.project.read(f.Path); s.skip != "" {
		r.ledger.step(0)
		return nil
	}
	*s = stateOf(f.Path, data)
	res, err := r.guarded(func() (lang.Result, error) {
		return r.analyzers[f.Language].Scan(ctx, p, r.file(i, data))
	})
	if ctx.Err() != nil {
		return ctx.Err()
	}
	switch {
	case err != nil:
		s.skip = r.reason(i, err)
	default:
		s.partial = partial(res, f.Path)
	}
	r.ledger.step(s.lines)
	if s.skip != "" {
		return nil
	}
	s.kept = true
	if r.track != nil {
		r.scanned(i, data)
	}
	return r.contents.put(i, data)
}

// stateOf returns what a file's contents tell without being parsed.
func stateOf(path string, data []byte) fileState {
	return fileState{hash: hashOf(data), lines: countLines(data), generated: isGenerated(path, data)}
}

// partial says what of a file is not understood.
func partial(res lang.Result, path string) string {
	switch {
	case res.TooDeep:
		return "nested too deeply"
	case res.ErrorLine > 0:
		return fmt.Sprintf("syntax error in line %d", res.ErrorLine)
	case lang.IsComponent(path):
		return partialTemplate
	}
	return ""
}

func (r *runner) file(i int, data []byte) *lang.File {
	f := &r.project.Files[i]
	return &lang.File{Index: i, Path: f.Path, Language: f.Language, Src: data,
		Generated: r.states[i].generated}
}

// guarded turns a panic of an extractor into an error: one file never ends a run (N2).
func (r *runner) guarded(fn func() (lang.Result, error)) (lang.Result, error) { return guard(fn) }

// reason says why file i could not be taken in, and notes it if the mistake is ours.
func (r *runner) reason(i int, err error) string {
	if f, ok := err.(*failure); ok {
		r.ledger.failed(Defect{r.project.Files[i].Path, f.what})
	}
	return reasonOf(err)
}

// reasonOf says in a few words why a file could not be taken in.
func reasonOf(err error) string {
	const most = 120
	switch graph.KindOf(err) {
	case graph.KindDeadline:
		return SkipSlow
	case graph.KindLimit:
		return SkipMemory
	}
	if _, ok := err.(*lang.Exhausted); ok {
		return SkipSteps
	}
	msg := err.Error()
	return strings.ToValidUTF8(msg[:min(len(msg), most)], "?")
}

// resolve is the last pass over one file.
func (r *runner) resolve(ctx context.Context, p *lang.Parser, i int) error {
	s := &r.states[i]
	if r.opts.Only != nil && !r.opts.Only(r.project.Files[i].Path, s.hash) ||
		r.track != nil && r.stays(r.track.files[i]) {
		r.ledger.step(s.lines)
		return nil
	}
	var data []byte
	if s.kept || s.recorded {
		get := r.contents.take
		if r.keeps(i) {
			get = r.contents.peek
		}
		var err error
		if data, err = get(i); err != nil {
			return err
		}
	}
	facts, tree, err := r.parse(ctx, p, i, data)
	if err != nil {
		return err
	}
	index, err := r.overlay(i, r.indexed(i, data, facts, tree))
	if err != nil { // it may have left the facts half changed
		if facts, _, err = r.parse(ctx, p, i, data); err != nil {
			return err
		}
	}
	var indexText []byte
	if index != nil && (s.skip != "" || r.project.Files[i].plain()) { // only the index reads it
		data, indexText = nil, data
	} else if s.recorded {
		data = nil
	}
	if err := put(ctx, r.sink, facts, data); err != nil {
		return err
	}
	if index != nil {
		if err := put(ctx, r.sink, index, indexText); err != nil {
			return err
		}
	}
	if r.track != nil {
		r.noted(i, r.track.files[i], facts)
	}
	r.ledger.stored(facts, s.generated)
	r.ledger.step(s.lines)
	return nil
}

// parse returns what our own parse says of a file, and its tree if a language of ours reads it.
func (r *runner) parse(ctx context.Context, p *lang.Parser, i int, data []byte) (
	*graph.OwnerFacts, *lang.Tree, error) {
	f, s := &r.project.Files[i], &r.states[i]
	facts := r.newFacts(i)
	if s.skip != "" || f.plain() {
		return r.recordUses(i, facts, data, lang.Notes{}), nil, nil
	}
	lf := r.file(i, data)
	out := lang.NewFacts(facts, lf)
	serves := routes.Serves(lf)
	if serves || r.opts.Trace != nil {
		out.Trace = &lang.Trace{}
	}
	if r.opts.Trace != nil {
		defer r.opts.Trace(f.Path, out.Trace)
	}
	if r.said != nil && !serves && !tested.Concerns(lf) {
		out.Before = r.said.before(i)
	}
	_, err := r.guarded(func() (lang.Result, error) {
		err := r.analyzers[f.Language].Resolve(ctx, p, lf, out)
		if err == nil && out.Part {
			return lang.Result{}, nil
		}
		if err == nil {
			tested.Link(lf, out)
		}
		if err == nil && serves {
			routes.Find(lf, out)
		}
		return lang.Result{}, err
	})
	if ctx.Err() != nil {
		return nil, nil, ctx.Err()
	}
	if err != nil {
		s.skip = r.reason(i, err)
		return r.newFacts(i), nil, nil
	}
	if out.Part {
		if whole := r.said.join(i, facts); whole != nil {
			return r.recordUses(i, whole, data, out.Notes), out.Tree(), nil
		}
		r.said.forget(i)
		return r.parse(ctx, p, i, data)
	}
	return r.recordUses(i, facts, data, out.Notes), out.Tree(), nil
}

// newFacts returns facts that hold the file's own vertex only.
func (r *runner) newFacts(i int) *graph.OwnerFacts {
	f, s := &r.project.Files[i], &r.states[i]
	key := lang.FileKey(r.opts.Repo, f.Path)
	v := graph.Vertex{ID: graph.IDOf(key), Kind: graph.File, Key: key, Name: baseOf(f.Path),
		Repo: r.opts.Repo, Path: f.Path, Lang: f.Language, Status: graph.StatusOK,
		Size: uint64(f.Size), Source: graph.SourceTreeSitter}
	if s.lines > 0 {
		v.Span = graph.Span{Line: 1, Column: 1, EndLine: s.lines}
	}
	switch {
	case s.skip != "":
		v.Status, v.Reason = graph.StatusSkipped, s.skip
	case s.partial != "":
		v.Status, v.Reason = graph.StatusPartial, s.partial
	}
	if s.generated {
		v.Flags |= graph.FlagGenerated
	}
	return &graph.OwnerFacts{Repo: r.opts.Repo, Path: f.Path, Source: graph.SourceTreeSitter,
		Home: v.ID.Slot(), ContentHash: s.hash, Status: v.Status, Lines: s.lines,
		Vertices: []graph.Vertex{v}}
}

func hashOf(data []byte) (h [16]byte) {
	sum := sha256.Sum256(data)
	copy(h[:], sum[:])
	return h
}

func countLines(data []byte) uint32 {
	n := uint32(bytes.Count(data, []byte{'\n'}))
	if len(data) > 0 && data[len(data)-1] != '\n' {
		n++
	}
	return n
}

// generatedLine is how generated files say so: Go's convention, and the tag that other languages
// and review tools use.
var generatedLine = regexp.MustCompile(
	`(?m)^\W{0,4}\s*(Code generated .*DO NOT EDIT\.?|.*@generated\b.*|.*\bautogenerated file\b.*)` +
		`\s*\W*$`)

var generatedNames = []string{".pb.go", ".pb.gw.go", "_pb2.py", "_pb2_grpc.py", "_pb.js", "_pb.ts",
	"_pb.d.ts", ".min.js", ".generated.ts", ".generated.js"}

// isGenerated tells whether a file says that a program wrote it.
func isGenerated(p string, data []byte) bool {
	for _, suffix := range generatedNames {
		if strings.HasSuffix(p, suffix) {
			return true
		}
	}
	const head = 4 << 10
	data = data[:min(len(data), head)]
	if !bytes.Contains(data, []byte("enerated")) {
		return false
	}
	return generatedLine.Match(data)
}
