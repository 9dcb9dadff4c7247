package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

const (
	keysPerScan = 1 << 14
	// manyLookups is how many rows a built-in index serves before an ingest label is read whole.
	manyLookups = 256
)

// keyStep finds vertices by the values of some properties. It keeps a table of candidates by key,
// which it fills from the graph once for each key and follows through the statement's own changes,
// so that a row of a bulk MERGE costs the same however many came before it.
type keyStep struct {
	flow
	op   *plan.LabelScan
	key  *plan.KeyLookup
	need *plan.Need
	via  *scanStep
	keyTable
}

// keyTable is what a keyStep knows. It may list vertices that have lost a key.
type keyTable struct {
	reader  *read.Reader
	writes  int // Reader.Writes, where it has no draft
	byKey   map[string][]graph.VertexID
	entered map[keyedVertex]bool
	asked   map[string]bool // keys that were looked up in the graph
	whole   bool            // all were
	lookups int             // scans so far
	changes int             // of the draft, that were followed
	held    int64
}

type keyedVertex struct {
	key string
	id  graph.VertexID
}

func newKeyStep(f flow, op *plan.LabelScan) *keyStep {
	s := &keyStep{flow: f, op: op, key: op.Key, need: plan.NeedOf(op.Key.By...)}
	if via := op.Key.Via; via != nil {
		s.via = newScanStep(f, &plan.LabelScan{To: op.To, Labels: op.Labels}, via)
	}
	if f.x.around != nil {
		f.x.around.keyed = s // steps are built backwards, so the first one stays
	}
	return s
}

// refresh empties the table if the graph that is read is another one by now.
func (s *keyStep) refresh() {
	r := s.x.r
	if s.reader == r && (r.Draft != nil || s.writes == r.Writes) {
		return
	}
	if s.reader == r {
		r.Release(s.held)
	}
	s.keyTable = keyTable{reader: r, writes: r.Writes, byKey: map[string][]graph.VertexID{},
		entered: map[keyedVertex]bool{}, asked: map[string]bool{}}
}

func (s *keyStep) push(b batch) error {
	s.refresh()
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	keys, w := make([][]string, b.n), make(row, s.x.width)
	for i := range keys {
		var err error
		if keys[i], err = s.keys(b.load(w, i)); err != nil {
			return err
		}
	}
	all := slices.Concat(keys...)
	if s.few(b.n) {
		return s.byBuiltin(b, all)
	}
	if err := s.note(all); err != nil {
		return err
	}
	if err := s.load(all); err != nil {
		return err
	}
	s.begin(b, s.op.To)
	for i := range keys {
		if err := s.row(i, keys[i]); err != nil {
			return err
		}
	}
	return s.flush()
}

// keys returns the keys that a row asks for. What no property can hold equals none.
func (s *keyStep) keys(w row) (keys []string, err error) {
	defer s.x.r.Discard(s.x.r.Computed())
	if !s.key.Many {
		values, err := s.x.evalAll(s.key.By, w)
		if key, ok := hashKey(values...); ok && err == nil {
			keys = []string{key}
		}
		return keys, err
	}
	values, err := s.x.values(s.key.By[0], w, true)
	for _, v := range values {
		if key, ok := hashKey(v); ok {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys), err
}

func hashKey(values ...any) (key string, ok bool) {
	for _, v := range values {
		if v == nil || value.Storable("", v) != nil {
			return "", false
		}
		key += graph.HashKey(value.Store(v))
	}
	return key, true
}

// few reports whether the built-in index serves so many more rows.
func (s *keyStep) few(rows int) bool {
	most := manyLookups
	if s.key.Own {
		most = fewLookups
	}
	return s.via != nil && !s.whole && len(s.asked) == 0 && s.lookups+rows <= most
}

// byBuiltin has the built-in index find the vertices. A few names are validated by that index too,
// which costs the same however many vertices have the label.
func (s *keyStep) byBuiltin(b batch, keys []string) error {
	s.lookups += b.n
	if s.lookups > fewLookups || !slices.Equal(s.key.Properties, []string{"name"}) {
		if err := s.note(keys); err != nil {
			return err
		}
		defer s.mute()()
	}
	return s.via.push(b)
}

// note enters keys into what MERGE relies on; before the cluster has key sets, the labels.
func (s *keyStep) note(keys []string) error {
	if d := s.x.r.Draft; d != nil && d.Keyed {
		d.NoteKeys(&s.key.Keyed, keys)
		return nil
	}
	return s.x.noteScans(labelSpecs(s.op.Labels, 0))
}

// mute keeps scans out of what MERGE relies on, until the result is called.
func (s *keyStep) mute() (restore func()) {
	if s.x.r.Draft == nil {
		return func() {}
	}
	return s.x.r.Draft.MuteScans()
}

// announce looks up at once the keys of rows that are going to come one by one. A row whose key
// cannot be computed reports that when it comes.
func (s *keyStep) announce(batches []batch) error {
	s.refresh()
	rows := 0
	for _, b := range batches {
		rows += b.n
	}
	if rows < 2 || s.few(rows) {
		return nil
	}
	var all []string
	w := make(row, s.x.width)
	for _, b := range batches {
		if err := s.x.prepare(b, s.need); err != nil {
			return err
		}
		for i := range b.n {
			keys, _ := s.keys(b.load(w, i))
			all = append(all, keys...)
		}
	}
	return s.load(all)
}

// load makes the table complete for some keys.
func (s *keyStep) load(keys []string) error {
	defer s.mute()()
	d := s.x.r.Draft
	keys = slices.DeleteFunc(keys, func(key string) bool { return s.whole || s.asked[key] })
	var err error
	switch {
	case len(keys) == 0:
	case s.key.Index != "", s.key.Own && d != nil && d.Keyed && s.lookups < fewLookups:
		err = s.scanKeys(keys)
	default:
		s.whole = true
		scan := newScanStep(flow{x: s.x, next: (*keyEnd)(s)}, s.op, nil)
		err = scan.push(batchOf(make(row, s.x.width)))
	}
	if err != nil || d == nil {
		return err
	}
	changed := d.Changed()[s.changes:]
	s.changes += len(changed)
	return s.enter(s.handles(changed))
}

func (s *keyStep) scanKeys(keys []string) error {
	s.lookups++
	for _, key := range keys {
		s.asked[key] = true
	}
	if err := s.charge(len(keys)); err != nil {
		return err
	}
	size := keysPerScan
	if s.key.Index == "" { // each scan reads the label
		size = len(keys)
	}
	for part := range slices.Chunk(keys, size) {
		set := graph.NewKeySet(s.key.Keyed, part)
		if err := s.x.r.Scan(s.x.ctx, set.Scan(), s.enter); err != nil {
			return err
		}
	}
	return nil
}

func (s *keyStep) charge(entries int) error {
	bytes := int64(entries * (96 + 8*len(s.key.Properties)))
	s.held += bytes
	return s.x.r.Charge(bytes)
}

func (s *keyStep) handles(ids []graph.VertexID) []*read.Vertex {
	vs := make([]*read.Vertex, len(ids))
	for i, id := range ids {
		vs[i] = s.x.r.Vertex(id)
	}
	return vs
}

// labelled returns the vertices that exist and have the labels.
func (s *keyStep) labelled(vs []*read.Vertex) ([]*read.Vertex, error) {
	vs = slices.DeleteFunc(slices.Clone(vs), func(v *read.Vertex) bool { return v.Deleted })
	if err := s.x.r.Fetch(s.x.ctx, vs, false); err != nil {
		return nil, err
	}
	return keepVertices(vs, func(p *graph.Vertex) bool {
		return p.Kind != graph.KindNone && s.op.Labels.Meets(p)
	})
}

// keyOf returns the key that a vertex has now; empty if it has none.
func (s *keyStep) keyOf(v *read.Vertex) (string, error) {
	values := make([]any, len(s.key.Properties))
	for i, name := range s.key.Properties {
		var err error
		if values[i], err = v.LoadProperty(name); err != nil {
			return "", err
		}
	}
	key, _ := hashKey(values...)
	return key, nil
}

// enter puts vertices into the table under their present keys.
func (s *keyStep) enter(vs []*read.Vertex) error {
	vs, err := s.labelled(vs)
	if err != nil {
		return err
	}
	before := len(s.entered)
	for _, v := range vs {
		key, err := s.keyOf(v)
		if err != nil {
			return err
		}
		if e := (keyedVertex{key, v.ID}); key != "" && !s.entered[e] {
			s.entered[e], s.byKey[key] = true, append(s.byKey[key], v.ID)
		}
	}
	return s.charge(len(s.entered) - before)
}

// row passes on the vertices that have the keys of a row.
func (s *keyStep) row(at int, keys []string) error {
	for _, key := range keys {
		vs, err := s.labelled(s.handles(s.byKey[key]))
		for i := 0; err == nil && i < len(vs); i++ {
			var now string
			if now, err = s.keyOf(vs[i]); now == key {
				err = s.branch(at, &vs[i].Vertex)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// keyEnd is where the scan of a whole label leads.
type keyEnd keyStep

func (e *keyEnd) push(b batch) error {
	vs := make([]*read.Vertex, b.n)
	for i, v := range b.of(e.op.To) {
		vs[i], _ = read.VertexOf(v)
	}
	return (*keyStep)(e).enter(vs)
}

func (*keyEnd) finish() error { return nil }
