package read

import (
	"context"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/value"
)

// BatchRows is how many rows, vertices or sources of edges go through a step at a time.
const BatchRows = 1024

// expandChunk is how many edges one request for edges brings at most.
const expandChunk = 1 << 18

const (
	handleBytes = 176 // a Vertex and its entry in the table
	propsBytes  = 208 // a graph.Vertex without its texts
	edgeBytes   = 48
)

// Reader reads for one query: it keeps the vertices seen, counts the cost, and ends the query at
// its bounds. It serves one goroutine.
type Reader struct {
	src    Source
	snap   *Snapshot
	limits Limits
	ctx    context.Context // of the query, for properties that an expression reads late
	env    *value.Env      // of the query, for properties that are times
	Draft  *draft.Draft    // what a query that writes has changed; src, too, is it then
	Writes int             // how often it has changed something: what was read before is old
	Shown  map[string]bool // if not nil, collects the repositories of the symbols returned

	vertices  handles
	page      page
	held      int64 // bytes by Charge and by vertices
	propsHeld int64
	computed  int64 // the part of held that Compute has told of
	most      int64 // held at one time since Mark
	lent      int64 // by the node
	cost      Cost
	draining  bool
	grace     context.Context // while draining: time to finish
	end       context.CancelFunc
	met       map[plan.DoubtKind]map[string]bool // names in doubt that the graph has
}

// NewReader returns a reader of one snapshot.
func NewReader(src Source, snap *Snapshot, limits Limits) *Reader {
	return &Reader{src: src, snap: snap, limits: limits.WithDefaults(), ctx: context.Background()}
}

// NewWriter returns the reader of a query that writes: it sees what the draft has changed.
func NewWriter(d *draft.Draft, snap *Snapshot, limits Limits) *Reader {
	r := NewReader(d, snap, limits)
	r.Draft = d
	return r
}

// Begin says under what the query runs: properties that an expression reads late are read under
// ctx, and times among them with the zones of env.
func (r *Reader) Begin(ctx context.Context, env *value.Env) { r.ctx, r.env = ctx, env }

// Limits returns the bounds, with defaults filled in.
func (r *Reader) Limits() Limits { return r.limits }

// Source returns what is read from.
func (r *Reader) Source() Source { return r.src }

// Snapshot says what is read.
func (r *Reader) Snapshot() *Snapshot { return r.snap }

// Cost returns what was read so far.
func (r *Reader) Cost() Cost { return r.cost }

// drainTime is how long a query may take to finish what it has.
const drainTime = 2 * time.Second

// Drain lets the query finish what it has although a bound was met: bounds hold no longer, and
// there is a little time even if ctx has ended.
func (r *Reader) Drain(ctx context.Context) {
	if !r.draining {
		r.draining = true
		r.grace, r.end = context.WithTimeout(context.WithoutCancel(ctx), drainTime)
	}
}

// Close gives back what the reader holds.
func (r *Reader) Close() {
	if r.end != nil {
		r.end()
	}
}

// Live returns the context to read under, and an error if its time is over.
func (r *Reader) Live(ctx context.Context) (context.Context, error) {
	if r.draining {
		ctx = r.grace
	}
	return ctx, contextError(ctx)
}

// Vertex returns the handle of an id.
func (r *Reader) Vertex(id graph.VertexID) *Vertex {
	v, fresh := r.table().of(id)
	if fresh {
		v.Content, v.r, v.paged = v, r, r.page.open
		r.held += handleBytes
	}
	return v
}

// Charge accounts for n bytes that the query holds.
func (r *Reader) Charge(n int64) error {
	r.held += n
	if n <= 0 {
		return nil
	}
	return r.CheckMemory()
}

// Release gives back n bytes that were charged.
func (r *Reader) Release(n int64) { r.held -= n }

// Computed returns what Compute was told last.
func (r *Reader) Computed() int64 { return r.computed }

// Compute says how many bytes the values of expressions take now. This bound holds even while the
// query drains: a few characters can double a value again and again.
func (r *Reader) Compute(bytes int64) error {
	more := bytes - r.computed
	r.computed = bytes
	if err := r.Charge(more); err != nil || bytes <= r.limits.MaxMemory {
		return err
	}
	return memoryLimit(r.limits.MaxMemory)
}

// Discard says that no more than so many bytes of those values are left.
func (r *Reader) Discard(left int64) {
	if left < r.computed {
		r.held, r.computed = r.held-r.computed+left, left
	}
}

// Mark returns what the query holds, and the most that it held at one time since the last call.
func (r *Reader) Mark() (held, most int64) {
	held = r.held + r.propsHeld
	most = max(held, r.most)
	r.most = held
	return held, most
}

// CheckMemory fails if the query holds more than it may.
func (r *Reader) CheckMemory() error {
	r.most = max(r.most, r.held+r.propsHeld)
	if r.draining {
		return nil
	}
	if r.held+r.propsHeld > r.limits.MaxMemory {
		r.dropProps()
	}
	if r.held > r.limits.MaxMemory {
		return memoryLimit(r.limits.MaxMemory)
	}
	return r.borrow()
}

const (
	unlent    = 256 << 10 // what every query may hold without asking
	lendBytes = 1 << 20   // what it asks for at a time
)

// borrow asks the node for what the query holds beyond what it was lent.
func (r *Reader) borrow() error {
	lack := r.held + r.propsHeld - r.lent - unlent
	if lack <= 0 || r.limits.Lender == nil {
		return nil
	}
	lack = (lack + lendBytes - 1) / lendBytes * lendBytes
	if err := r.limits.Lender.Lend(lack); err != nil {
		return err
	}
	r.lent += lack
	return nil
}

// dropProps forgets all properties; they are fetched again where they are needed.
func (r *Reader) dropProps() {
	for _, table := range [][]*Vertex{r.vertices.slots, r.page.vertices.slots} {
		for _, v := range table {
			if v != nil {
				v.Props, v.doc = nil, false
			}
		}
	}
	r.propsHeld, r.page.propsHeld = 0, 0
}

// SetProps stores the properties of a vertex.
func (r *Reader) SetProps(v *Vertex, p *graph.Vertex, doc bool) {
	bytes := int64(len(p.Doc))
	if v.Props == nil {
		bytes += propsBytes + int64(len(p.Key)+len(p.Name)+len(p.Path)+len(p.Signature)+
			len(p.Labels)*16) + PropertyBytes(p.Properties)
	} else {
		bytes -= int64(len(v.Props.Doc))
	}
	if r.propsHeld += bytes; v.paged {
		r.page.propsHeld += bytes
	}
	v.Props, v.doc = p, doc
}

// PropertyBytes is about what properties that Cypher gave take.
func PropertyBytes(props graph.Properties) int64 {
	var n int64
	for name, v := range props {
		n += int64(len(name)) + 48 + value.Size(v)
	}
	return n
}

// Note remembers that the graph has a name that the schema lacks.
func (r *Reader) Note(kind plan.DoubtKind, name string) {
	if r.met == nil {
		r.met = map[plan.DoubtKind]map[string]bool{}
	}
	if r.met[kind] == nil {
		r.met[kind] = map[string]bool{}
	}
	r.met[kind][name] = true
}

// Met tells whether a name in doubt was noted.
func (r *Reader) Met(d plan.Doubt) bool { return r.met[d.Kind][d.Name] }

// Lacks tells whether the graph seems to lack a name in doubt, after the query has run: no vertex
// has the label, or the query met no edge of the type and no such property.
func (r *Reader) Lacks(ctx context.Context, d plan.Doubt) bool {
	if r.Met(d) {
		return false
	}
	if d.Kind != plan.DoubtLabel {
		return true
	}
	n, err := r.Count(ctx, &graph.ScanSpec{Index: graph.IndexLabel, Value: d.Name})
	return err == nil && n == 0
}

// roomForProps makes room before a batch of properties is read.
func (r *Reader) roomForProps() error {
	if r.propsHeld > r.limits.MaxMemory/2 {
		r.dropProps()
	}
	return r.CheckMemory()
}

// Fetch fills in the properties of those of vs that lack them.
func (r *Reader) Fetch(ctx context.Context, vs []*Vertex, doc bool) error {
	missing := 0
	for _, v := range vs {
		if v.Props == nil || doc && !v.doc {
			missing++
		}
	}
	if missing == 0 {
		return nil
	}
	if err := r.roomForProps(); err != nil {
		return err
	}
	batch := make([]*Vertex, 0, min(missing, BatchRows))
	for i, v := range vs {
		if !v.asked && (v.Props == nil || doc && !v.doc) {
			v.asked = true
			batch = append(batch, v)
		}
		if len(batch) == BatchRows || i == len(vs)-1 && len(batch) > 0 {
			if err := r.lookup(ctx, batch, doc); err != nil {
				return err
			}
			batch = batch[:0]
		}
	}
	return nil
}

func (r *Reader) lookup(ctx context.Context, vs []*Vertex, doc bool) error {
	ids := make([]graph.VertexID, len(vs))
	for i, v := range vs {
		ids[i], v.asked = v.ID, false
	}
	ctx, err := r.Live(ctx)
	if err != nil {
		return err
	}
	found, err := r.share(ctx, ids, doc)
	if err != nil {
		return SourceError(ctx, err)
	}
	if len(found) != len(ids) {
		return graph.Errorf("query.Lookup", graph.KindInternal, "asked for %d vertices, got %d",
			len(ids), len(found))
	}
	r.cost.VerticesRead += int64(len(ids))
	for i, v := range vs {
		r.SetProps(v, found[i], doc)
	}
	return nil
}

// share is Sharer.Share for any source.
func (r *Reader) share(ctx context.Context, ids []graph.VertexID, doc bool) ([]*graph.Vertex,
	error) {
	if s, ok := r.src.(Sharer); ok {
		return s.Share(ctx, ids, doc)
	}
	found, err := r.src.Lookup(ctx, ids, doc)
	out := make([]*graph.Vertex, len(found))
	for i := range min(len(found), len(ids)) {
		found[i].ID, out[i] = ids[i], &found[i]
	}
	return out, err
}

// Scan passes the vertices that an index finds to yield, each once, with their properties.
func (r *Reader) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]*Vertex) error) error {
	ctx, err := r.Live(ctx)
	if err != nil {
		return err
	}
	var failed error
	err = r.src.Scan(ctx, spec, func(found []graph.Vertex) error {
		if spec.Index == graph.IndexLabel && len(found) > 0 {
			r.Note(plan.DoubtLabel, spec.Value)
		}
		failed = r.scanned(found, spec.Doc, yield)
		if failed == nil {
			_, failed = r.Live(ctx)
		}
		return failed
	})
	if failed != nil {
		return failed
	}
	if err != nil {
		return SourceError(ctx, err)
	}
	return nil
}

func (r *Reader) scanned(found []graph.Vertex, doc bool, yield func([]*Vertex) error) error {
	for len(found) > 0 {
		if err := r.roomForProps(); err != nil {
			return err
		}
		n := min(len(found), BatchRows)
		batch := make([]*Vertex, 0, n)
		r.table().expect(n)
		for i := range found[:n] {
			p := &found[i]
			v := r.Vertex(p.ID)
			if v.Props == nil || doc && !v.doc {
				r.SetProps(v, p, doc)
			}
			batch = append(batch, v)
		}
		r.cost.VerticesRead += int64(len(batch))
		if err := r.CheckMemory(); err != nil {
			return err
		}
		if batch[0].Props == nil { // CheckMemory dropped them, and yield needs them
			for i, v := range batch {
				r.SetProps(v, &found[i], doc)
			}
		}
		found = found[n:]
		if err := yield(batch); err != nil {
			return err
		}
		r.turnPage()
	}
	return nil
}

// Count returns how many vertices an index finds.
func (r *Reader) Count(ctx context.Context, spec *graph.ScanSpec) (int64, error) {
	ctx, err := r.Live(ctx)
	if err != nil {
		return 0, err
	}
	n, err := r.src.Count(ctx, spec)
	if err != nil {
		return 0, SourceError(ctx, err)
	}
	return n, nil
}

// Expand passes the edges of each vertex to yield, in the order of vs; i is the index in vs.
func (r *Reader) Expand(ctx context.Context, vs []*Vertex, spec graph.ExpandSpec,
	yield func(i int, edges []graph.HalfEdge) error) error {
	for at := 0; at < len(vs); at += BatchRows {
		part := vs[at:min(at+BatchRows, len(vs))]
		err := r.expandPart(ctx, part, spec, func(i int, edges []graph.HalfEdge) error {
			return yield(at+i, edges)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// expandPart asks for the edges of one batch; where that would bring too many at once it halves
// the batch.
func (r *Reader) expandPart(ctx context.Context, vs []*Vertex, spec graph.ExpandSpec,
	yield func(i int, edges []graph.HalfEdge) error) error {
	ctx, err := r.Live(ctx)
	if err != nil {
		return err
	}
	left := r.limits.MaxEdges - r.cost.EdgesVisited
	if r.draining {
		left = r.limits.MaxEdges
	}
	most := expandChunk
	if len(vs) == 1 {
		most = int(max(expandChunk, (r.limits.MaxMemory-r.held)/edgeBytes/2))
	}
	spec.MaxEdges = int(min(left+1, int64(most)))
	ids := make([]graph.VertexID, len(vs))
	for i, v := range vs {
		ids[i] = v.ID
	}
	lists, err := r.src.Expand(ctx, ids, &spec)
	if err != nil {
		return SourceError(ctx, err)
	}
	if len(lists) != len(ids) {
		return graph.Errorf("query.Expand", graph.KindInternal, "asked for the edges of %d "+
			"vertices, got %d", len(ids), len(lists))
	}
	for i := range lists {
		if lists[i].More {
			return r.expandHalves(ctx, vs, spec, yield)
		}
	}
	for i := range lists {
		if err := r.Visited(len(lists[i].Edges)); err != nil {
			return err
		}
		r.table().expect(len(lists[i].Edges))
		if len(spec.Named) > 0 {
			r.noteTypes(lists[i].Edges)
		}
		if err := yield(i, lists[i].Edges); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reader) expandHalves(ctx context.Context, vs []*Vertex, spec graph.ExpandSpec,
	yield func(i int, edges []graph.HalfEdge) error) error {
	if len(vs) == 1 {
		if int64(spec.MaxEdges) > r.limits.MaxEdges-r.cost.EdgesVisited {
			return edgeLimit(r.limits.MaxEdges)
		}
		return memoryLimit(r.limits.MaxMemory)
	}
	half := len(vs) / 2
	if err := r.expandPart(ctx, vs[:half], spec, yield); err != nil {
		return err
	}
	return r.expandPart(ctx, vs[half:], spec, func(i int, edges []graph.HalfEdge) error {
		return yield(half+i, edges)
	})
}

func (r *Reader) noteTypes(edges []graph.HalfEdge) {
	for i := range edges {
		if name := edges[i].TypeName; name != "" && !r.met[plan.DoubtType][name] {
			r.Note(plan.DoubtType, name)
		}
	}
}

// Spent counts what another node has read for the query.
func (r *Reader) Spent(c Cost) error {
	r.cost.VerticesRead += c.VerticesRead
	return r.Visited(int(c.EdgesVisited))
}

// Visited counts edges against their bound.
func (r *Reader) Visited(n int) error {
	r.cost.EdgesVisited += int64(n)
	if r.cost.EdgesVisited > r.limits.MaxEdges && !r.draining {
		return edgeLimit(r.limits.MaxEdges)
	}
	return nil
}
