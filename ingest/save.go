package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/memo"
)

// live is what a memory keeps at hand for files that are saved: the tables of the run, so that
// what it takes to resolve one file does not grow with the tree (N6).
type live struct {
	run    *runner
	parser *lang.Parser
	shared map[uint64]int // how many files have each shared part
	totals memo.Totals
	begun  map[int][16]byte // stamps that files had which were saved since the run, by place
}

// recentTexts is how many bytes of files that were saved, and of their trees, stay in memory.
const recentTexts = 64 << 20

// memory ends the tracking of a run.
func (t *tracker) memory(ctx context.Context, r *runner) *Memory {
	m := &Memory{key: t.key, files: t.all()}
	if r.opts.Live {
		m.live = &live{run: r, parser: lang.NewParser(r.opts.FileTime), shared: map[uint64]int{},
			begun: map[int][16]byte{}, totals: memo.Totals{Counts: hidesCode, Families: gapFamilies,
				Unrecorded: unrecordedFamilies}}
		m.live.parser.Recent = lang.NewRecent(recentTexts)
		r.said = &said{}
		m.live.begin(ctx)
		for _, f := range m.files {
			m.live.count(f, 1)
		}
	}
	t.since, t.old = nil, nil
	r.opts.Since, r.opts.Trees, r.sink, r.contents = nil, nil, nil, nil
	return m
}

// large is the size from which a file takes so long to parse (Go: 40 ms) that its tree is kept.
const large = 256 << 10

// keeps tells whether the contents of a file are needed once more when it was resolved.
func (r *runner) keeps(i int) bool {
	return r.opts.Live && r.states[i].kept && r.project.Files[i].Size >= large
}

// begin has the parser see the large files, whose trees the run still has, and keeps what they say,
// so that their first save is as fast as later ones. The largest come last, as the first ones make
// room for others.
func (l *live) begin(ctx context.Context) {
	r := l.run
	var files []int
	for i := range r.project.Files {
		if _, ok := r.analyzers[r.project.Files[i].Language].(lang.Refresher); ok && r.keeps(i) {
			files = append(files, i)
		}
	}
	slices.SortFunc(files, func(a, b int) int {
		return cmp.Compare(r.project.Files[a].Size, r.project.Files[b].Size)
	})
	l.parser.Trees = r.opts.Trees
	for _, i := range files {
		if data, err := r.contents.peek(i); err == nil { // else it is parsed when it is saved
			a := r.analyzers[r.project.Files[i].Language].(lang.Refresher)
			_, _ = r.guarded(func() (res lang.Result, err error) {
				_, err = a.Refresh(ctx, l.parser, r.file(i, data))
				return res, err
			})
			if facts, tree, _ := r.parse(ctx, l.parser, i, data); tree != nil {
				r.said.keep(i, data, facts)
			}
		}
	}
	l.parser.Trees = nil
}

func (l *live) count(f *memo.File, sign int) {
	l.totals.Count(f, sign)
	for i := range f.Outline.Parts {
		if p := &f.Outline.Parts[i]; p.Shared {
			l.shared[p.Hash] += sign
		}
	}
}

// Close lets go of the tables.
func (m *Memory) Close() {
	if m != nil && m.live != nil {
		m.live.parser.Close()
		m.live = nil
	}
}

// Edits are files that were saved and that concern no other file.
type Edits struct {
	memory *Memory
	files  []*edit
}

// edit is one of them.
type edit struct {
	at    int // in Memory.files
	index int // in Project.Files
	next  *memo.File
	fresh *lang.Refreshed
	data  []byte
}

// Edits looks at files of the tree that were saved. It returns nil if there may be more to do than
// to resolve these: then Run has to look at the whole tree.
func (m *Memory) Edits(ctx context.Context, paths []string) (*Edits, error) {
	out := &Edits{memory: m}
	for _, path := range paths {
		e, err := m.edited(ctx, path, len(paths))
		if err != nil || e == nil {
			return nil, err
		}
		if e.next.Stamp != m.files[e.at].Stamp {
			out.files = append(out.files, e)
		}
	}
	return out, nil
}

// Len returns how many files have other contents than before.
func (e *Edits) Len() int { return len(e.files) }

// Revision names the state of the tree with the edits: by what Discover called it, and by what was
// saved since.
func (e *Edits) Revision() string {
	const digits = 12
	m := e.memory
	now := map[int][16]byte{}
	for at := range m.live.begun {
		now[at] = m.files[at].Stamp
	}
	for _, f := range e.files {
		if _, before := m.live.begun[f.at]; !before {
			m.live.begun[f.at] = m.files[f.at].Stamp
		}
		now[f.at] = f.next.Stamp
	}
	p, h, same := m.live.run.project, sha256.New(), true
	fmt.Fprintln(h, p.Revision)
	for _, at := range slices.Sorted(maps.Keys(now)) {
		if now[at] != m.live.begun[at] {
			fmt.Fprintf(h, "%q %x\n", m.files[at].Path, now[at])
			same = false
		}
	}
	hash := hex.EncodeToString(h.Sum(nil))[:digits]
	switch {
	case same:
		return p.Revision
	case p.Commit == "":
		return "tree." + hash
	}
	return p.Commit + "-dirty." + hash
}

// Put resolves the files and hands what they say to the sink.
func (e *Edits) Put(ctx context.Context, sink Editor) error {
	var owners []graph.OwnerRef
	for _, f := range e.files {
		owners = append(owners, e.memory.live.run.ownerOf(e.memory.files[f.at]))
	}
	if err := sink.Edit(ctx, owners); err != nil {
		return err
	}
	for _, f := range e.files {
		if err := e.memory.resolve(ctx, f, sink); err != nil {
			return err
		}
	}
	return nil
}

// Totals tell what the tree says as a whole. REQUIRES: Options.Live.
func (m *Memory) Totals() *memo.Totals { return &m.live.totals }

// Gap tells whether a file of the tree is not taken in, or only a part of it, and why.
func (m *Memory) Gap(path string) (status graph.FileStatus, reason string) {
	at, ok := m.place(path)
	if !ok {
		return graph.StatusNone, ""
	}
	y := &m.files[at].Tally
	if y.Status == graph.StatusOK {
		return graph.StatusNone, ""
	}
	return y.Status, y.Reason
}

// place returns where a path is in files.
func (m *Memory) place(path string) (int, bool) {
	return slices.BinarySearchFunc(m.files, path, func(f *memo.File, path string) int {
		return cmp.Compare(f.Path, path)
	})
}

// edited reads a file that was saved, one of so many. It returns nil if others may notice the
// difference.
func (m *Memory) edited(ctx context.Context, path string, of int) (*edit, error) {
	r := m.live.run
	i, ok := r.project.place(path)
	at, known := m.place(path)
	if !ok || !known {
		return nil, nil
	}
	now := r.project.look(path)
	a, ok := r.analyzers[now.Language].(lang.Refresher)
	if !ok || m.files[at].Family == "" || now.Skip != "" {
		return nil, nil
	}
	data, skip := r.project.read(path)
	if skip != "" {
		return nil, nil
	}
	e := &edit{at: at, index: i, data: data}
	state, size := r.states[i], r.project.Files[i].Size
	// What look saw may have been half of it: who writes the file had not ended.
	r.states[i], r.project.Files[i].Size = stateOf(path, data), int64(len(data))
	_, err := r.guarded(func() (res lang.Result, err error) {
		if e.fresh, err = a.Refresh(ctx, m.live.parser, r.file(i, data)); err == nil {
			res = e.fresh.Result
		}
		return res, err
	})
	if err == nil {
		r.states[i].kept, r.states[i].partial = true, partial(e.fresh.Result, path)
		e.next = m.remember(e)
	}
	if err != nil || !m.quiet(m.files[at], e.next, of) {
		r.states[i], r.project.Files[i].Size = state, size
		return nil, ctx.Err()
	}
	return e, nil
}

// remember returns what is to be remembered of a file's new contents.
func (m *Memory) remember(e *edit) *memo.File {
	f := m.live.run.remember(e.index)
	f.Words, f.Outline, f.Linked = lang.WordsOf(e.data), e.fresh.Outline, e.fresh.Linked
	f.Linked.Own = m.files[e.at].Linked.Own
	return f
}

// quiet tells whether no other file can notice the difference.
func (m *Memory) quiet(old, next *memo.File, edited int) bool {
	for _, p := range memo.Between(old, next).Parts {
		if !p.Shared || m.live.shared[p.Hash] < p.Least(edited) {
			return false
		}
	}
	return true
}

// resolve puts a file's new contents into the tables, hands over what it says, and remembers it.
func (m *Memory) resolve(ctx context.Context, e *edit, sink Editor) error {
	r := m.live.run
	e.fresh.Take()
	facts, _, err := r.parse(ctx, m.live.parser, e.index, e.data)
	if err != nil {
		return err
	}
	a := r.analyzers[r.project.Files[e.index].Language].(lang.Refresher)
	r.noted(e.index, e.next, facts)
	r.said.keep(e.index, e.data, facts)
	e.next.Linked = a.Linked(e.index, func(w string) bool { return e.next.Mentions(lang.WordOf(w)) })
	m.live.count(m.files[e.at], -1)
	m.live.count(e.next, 1)
	m.files[e.at] = e.next
	return put(ctx, sink, facts, e.data)
}
