package ingest

import (
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/memo"
	"github.com/codegraphdb/codegraph/ingest/tables"
)

// Editor is a Sink that has what an earlier run put into it.
type Editor interface {
	Sink
	// Edit names the owners that may be Put or Dropped, once, before either.
	Edit(ctx context.Context, owners []graph.OwnerRef) error
	// Drop removes everything that an owner has said.
	Drop(ctx context.Context, owner graph.OwnerRef) error
}

// Memory is what a run remembers of a tree, so that the next one resolves only what has to be.
type Memory struct {
	key   uint64 // of what the facts of all files depend on
	files []*memo.File
	live  *live
}

// tracker makes the memory of a run and tells what has changed since the last one.
type tracker struct {
	key     uint64
	since   *Memory // nil if there is none
	old     map[string]*memo.File
	files   []*memo.File // by place in Project.Files
	dirs    []*memo.File
	changes *memo.Changes
	again   map[string]bool   // paths to resolve
	family  map[string]string // of each language
	// required has, by language, the dependencies that its imports are checked against.
	required map[string][16]byte
}

// dependencyManagers lists the languages whose analyzers read Base.Dependencies.
var dependencyManagers = map[string]string{"javascript": graph.ManagerNPM,
	"typescript": graph.ManagerNPM, "tsx": graph.ManagerNPM, "python": graph.ManagerPython,
	"rust": tables.ManagerCargo}

func newTracker(r *runner, base lang.Base) *tracker {
	required := map[string][16]byte{}
	for language, manager := range dependencyManagers {
		required[language] = hashOf([]byte(strings.Join(base.Dependencies[manager], "\x00")))
	}
	base.Dependencies = nil // they count for the files of their language only
	t := &tracker{key: (&lang.Description{}).Part(&base).Hash, since: r.opts.Since,
		old: map[string]*memo.File{}, files: make([]*memo.File, len(r.project.Files)),
		family: map[string]string{}, required: required}
	for _, language := range slices.Sorted(maps.Keys(r.analyzers)) {
		t.family[language] = language
		for other, family := range t.family {
			if r.analyzers[other] == r.analyzers[language] {
				t.family[language] = min(t.family[language], family)
			}
		}
	}
	if _, ok := r.sink.(Editor); !ok {
		t.since = nil
	}
	if t.since != nil {
		for _, f := range t.since.files {
			t.old[f.Path] = f
		}
	}
	return t
}

// facer is an analyzer without outlines that can tell whether others may notice a change at all.
type facer interface{ Face(i int) uint64 }

// scanned begins the memory of a file that its analyzer has just scanned.
func (r *runner) scanned(i int, data []byte) {
	f := r.remember(i)
	r.track.files[i] = f
	a, ok := r.analyzers[r.project.Files[i].Language].(lang.Outliner)
	if !ok { // M4; so nobody asks for the words of the family
		face := binary.LittleEndian.Uint64(f.Stamp[:])
		if a, ok := r.analyzers[r.project.Files[i].Language].(facer); ok {
			face = a.Face(i)
		}
		f.Outline.Parts = []lang.Part{{Hash: face, Names: []lang.Word{lang.AnyWord}}}
		return
	}
	if f.Words == nil {
		f.Words, f.Outline = lang.WordsOf(data), a.Outline(i)
		if name := r.opts.ForgetPart; name != "" {
			f.Outline.Parts = slices.DeleteFunc(f.Outline.Parts, func(p lang.Part) bool {
				return strings.HasSuffix(p.Name, name)
			})
		}
	}
}

// remember returns what is to be remembered of a file: what an earlier run said of the same
// contents, or nothing yet.
func (r *runner) remember(i int) *memo.File {
	f, s, t := &r.project.Files[i], &r.states[i], r.track
	out := &memo.File{Path: f.Path}
	if s.kept {
		out.Family = t.family[f.Language]
	}
	var size [8]byte
	binary.LittleEndian.PutUint64(size[:], uint64(f.Size))
	required := t.required[f.Language]
	out.Stamp = hashOf(slices.Concat(s.hash[:], size[:], required[:], []byte(s.skip+"\x00"+
		s.partial+"\x00"+f.Language+"\x00"+strconv.FormatBool(s.generated))))
	if old := t.old[f.Path]; old != nil && old.Stamp == out.Stamp && t.key == t.since.key {
		out.Words, out.Outline, out.Home, out.Tally = old.Words, old.Outline, old.Home, old.Tally
	}
	return out
}

// noted remembers what the facts of file i come to. Where time or memory was missing, the same
// contents may say more next time: then they count as changed.
func (r *runner) noted(i int, f *memo.File, facts *graph.OwnerFacts) {
	s := &r.states[i]
	f.Home, f.Tally = facts.Home, memo.TallyOf(facts, s.generated)
	if s.skip == SkipSlow || s.skip == SkipMemory {
		f.Stamp = [16]byte{}
	}
}

// compare asks what Link has made of the files, and which of them have to be resolved again.
func (r *runner) compare(ctx context.Context, dirs []*graph.OwnerFacts) error {
	t := r.track
	for i, f := range t.files {
		if f == nil { // there was nothing to look into
			t.files[i] = r.remember(i)
			continue
		}
		if a, ok := r.analyzers[r.project.Files[i].Language].(lang.Outliner); ok {
			f.Linked = a.Linked(i, func(word string) bool { return f.Mentions(lang.WordOf(word)) })
		}
	}
	for _, d := range dirs {
		t.dirs = append(t.dirs, &memo.File{Path: d.Path, Stamp: d.ContentHash, Home: d.Home,
			Tally: memo.TallyOf(d, false)})
	}
	if t.since == nil {
		return nil
	}
	next := t.all()
	t.changes, t.again = memo.Compare(t.since.files, next), map[string]bool{}
	if r.opts.ForgetDependents {
		for i, f := range next {
			t.changes.Again[i] = t.old[f.Path] == nil || t.old[f.Path].Stamp != f.Stamp
		}
	}
	var owners []graph.OwnerRef
	for i, f := range next {
		if !t.changes.Again[i] && t.key == t.since.key {
			continue
		}
		t.again[f.Path] = true
		if old := t.old[f.Path]; old != nil {
			owners = append(owners, r.ownerOf(old))
		}
	}
	for _, f := range t.changes.Gone {
		owners = append(owners, r.ownerOf(f))
	}
	sink := r.sink.(Editor) // or there would be no since
	if err := sink.Edit(ctx, owners); err != nil {
		return err
	}
	for _, f := range t.changes.Gone {
		if err := sink.Drop(ctx, r.ownerOf(f)); err != nil {
			return err
		}
	}
	return nil
}

func (r *runner) ownerOf(f *memo.File) graph.OwnerRef {
	return graph.OwnerRef{Owner: graph.OwnerOf(r.opts.Repo, graph.SourceTreeSitter, f.Path),
		Home: f.Home, Path: f.Path}
}

// all returns files and directories, sorted.
func (t *tracker) all() []*memo.File {
	out := slices.Concat(t.files, t.dirs)
	slices.SortFunc(out, func(a, b *memo.File) int { return cmp.Compare(a.Path, b.Path) })
	return out
}

// stays tells whether what an earlier run said of a file or directory still holds, and counts it.
func (r *runner) stays(f *memo.File) bool {
	if r.track.since == nil || r.track.again[f.Path] {
		return false
	}
	r.ledger.count(f.Path, &f.Tally)
	return true
}

// report says what has changed since an earlier run.
func (t *tracker) report(r *Report) {
	if t.changes != nil {
		r.Again, r.Changed, r.Dependents = len(t.again), t.changes.Names, t.changes.Dependents
	}
}
