package exec

import (
	"path"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// seekStep finds vertices by key or id.
type seekStep struct {
	flow
	op   *plan.Seek
	need *plan.Need
	all  *scanStep // for keys that ingest never gives
}

func (s *seekStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	type hit struct {
		row int
		v   *read.Vertex
	}
	var hits []hit
	var vs []*read.Vertex
	w := make(row, s.x.width)
	for i := range b.n {
		values, err := s.x.values(s.op.By, b.load(w, i), s.op.Many)
		if err != nil {
			return err
		}
		seen := map[*read.Vertex]bool{}
		for _, value := range values {
			id, ok, made := s.identity(value)
			if made {
				if err := s.scanAll(w); err != nil {
					return err
				}
				break
			}
			if v := s.x.r.Vertex(id); ok && !seen[v] {
				seen[v] = true
				vs = append(vs, v)
				hits = append(hits, hit{i, v})
			}
		}
	}
	if err := s.x.r.Fetch(s.x.ctx, vs, false); err != nil {
		return err
	}
	s.begin(b, s.op.To)
	for _, h := range hits {
		p, err := h.v.Read(false)
		if err != nil {
			return err
		}
		if p.Kind == graph.KindNone || !s.op.Labels.Meets(p) {
			continue
		}
		if err := s.branch(h.row, &h.v.Vertex); err != nil {
			return err
		}
	}
	return s.flush()
}

// identity returns the id that a value stands for. A key that is none of ingest's can only be a
// property that Cypher gave: made is set then.
func (s *seekStep) identity(v any) (id graph.VertexID, ok, made bool) {
	text, isText := v.(string)
	if !s.op.Key {
		id, ok = graph.ParseVertexID(text)
		return id, ok && isText, false
	}
	if _, err := graph.ParseSymbol(text); err != nil || !isText {
		return id, false, true
	}
	return graph.IDOf(text), true, false
}

// scanAll looks at all vertices and compares their keys.
func (s *seekStep) scanAll(w row) error {
	if s.all == nil {
		compare := &plan.Binary{Op: ast.Eq, L: &plan.Prop{Of: s.op.To, Key: "key"}, R: s.op.By}
		if s.op.Many {
			compare.Op = ast.MemberOf
		}
		filter := &filterStep{flow: flow{x: s.x, next: s.next}, conds: []plan.Expr{compare},
			need: plan.NeedOf(compare)}
		s.all = newScanStep(flow{x: s.x, next: filter}, &plan.LabelScan{To: s.op.To,
			Labels: s.op.Labels}, nil)
	}
	return s.all.push(batchOf(w))
}

// values computes what an index is asked for: a value, or those of a list, each once. Null matches
// nothing.
func (x *run) values(e plan.Expr, w row, many bool) ([]any, error) {
	v, err := x.eval(e, w)
	if err != nil || v == nil {
		return nil, err
	}
	if !many {
		return []any{v}, nil
	}
	list, _, err := value.Elements(v)
	if err != nil {
		return nil, err
	}
	var out []any
	seen := map[string]bool{}
	for _, v := range list {
		if key := value.Key(v); v != nil && !seen[key] {
			seen[key] = true
			out = append(out, v)
		}
	}
	return out, nil
}

// scanStep finds vertices by an index. What it finds for a second row it keeps, so that a
// product of two patterns scans once for each value.
type scanStep struct {
	flow
	op    *plan.LabelScan
	index *plan.IndexScan // nil: by label
	need  *plan.Need

	byShard bool // it is the scan of an Exchange
	asked   bool
	cached  map[string][]*read.Vertex
	at      int // Reader.writes when they were found
	// other is the repository that the row at hand asks for, if there is none of that name: then it
	// can only be a property that Cypher gave.
	other any
}

func newScanStep(f flow, op *plan.LabelScan, index *plan.IndexScan) *scanStep {
	s := &scanStep{flow: f, op: op, index: index, need: plan.NeedOf(op.Repo)}
	if x, ok := f.x.part.Ops[0].(*plan.Exchange); ok {
		s.byShard = f.x.within == x.Ops[0]
	}
	if index != nil {
		s.need = plan.NeedOf(op.Repo, index.By)
	}
	return s
}

func (s *scanStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	s.begin(b, s.op.To)
	for i := range b.n {
		if err := s.row(i, s.byShard || b.n == 1 && !s.asked); err != nil {
			return err
		}
	}
	s.asked = true
	return s.flush()
}

// row scans for one row; a single row needs no cache.
func (s *scanStep) row(at int, single bool) error {
	specs, err := s.specs(s.trunk.row(at))
	if err != nil {
		return err
	}
	emit := func(vs []*read.Vertex) error {
		s.expect(len(vs))
		for _, v := range vs {
			p, err := v.Read(false)
			if err != nil {
				return err
			}
			if !s.op.Labels.Meets(p) || s.other != nil && !sameRepo(p, s.other) {
				continue
			}
			if err := s.branch(at, &v.Vertex); err != nil {
				return err
			}
		}
		if single {
			return s.flush()
		}
		return nil
	}
	if len(specs) > 1 {
		emit = s.once(emit)
	}
	for i := range specs {
		if single {
			err = s.scan(&specs[i], emit)
		} else {
			err = s.fromCache(&specs[i], emit)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// once passes on each vertex once. By labels only those are found twice that Cypher gave some.
func (s *scanStep) once(emit func([]*read.Vertex) error) func([]*read.Vertex) error {
	seen := map[graph.VertexID]bool{}
	return func(vs []*read.Vertex) error {
		var fresh []*read.Vertex
		for _, v := range vs {
			if seen[v.ID] {
				continue
			}
			if fresh = append(fresh, v); s.index != nil || v.Props == nil || len(v.Props.Labels) > 0 {
				seen[v.ID] = true
			}
		}
		return emit(fresh)
	}
}

// specs returns what has to be scanned for a row; nothing where that cannot match.
func (s *scanStep) specs(w row) ([]graph.ScanSpec, error) {
	repo, err := s.repo(w)
	if err != nil {
		return nil, err
	}
	if s.other != nil {
		return otherSpecs(s.op.Labels), nil
	}
	if s.op.Pointed {
		return labelSpecs(nil, 0), nil
	}
	if s.index == nil {
		return labelSpecs(s.op.Labels, repo), nil
	}
	values, err := s.x.values(s.index.By, w, s.index.Many)
	if err != nil {
		return nil, err
	}
	spec := graph.ScanSpec{Index: s.index.Index, Match: s.index.Match, Repo: repo}
	if l := s.op.Labels; l != nil && !l.Find.All && l.Find.Kinds != 0 {
		if spec.Kinds = l.Find.Kinds; len(l.Find.Names) > 0 {
			spec.Kinds |= graph.NewKindSet(graph.Custom)
		}
	}
	var out []graph.ScanSpec
	seen := map[string]bool{}
	for _, v := range values {
		text, ok := v.(string)
		if !ok || text == "" { // no index has such names, which only Cypher gives
			return labelSpecs(s.op.Labels, repo), nil
		}
		names := []string{text}
		switch {
		case s.index.Qualified:
			names = plan.NameCandidates(text)
		case s.index.Base:
			names = []string{path.Base(text)}
		}
		for _, name := range names {
			if !seen[name] {
				seen[name] = true
				spec.Value = name
				out = append(out, spec)
			}
		}
	}
	return out, nil
}

// repo returns the repository to look in, zero for any, and sets other.
func (s *scanStep) repo(w row) (graph.RepoID, error) {
	s.other = nil
	if s.op.Repo == nil {
		return 0, nil
	}
	v, err := s.x.eval(s.op.Repo, w)
	if err != nil {
		return 0, err
	}
	name, _ := v.(string)
	id, ok := s.x.r.Snapshot().RepoID(name)
	if !ok {
		s.other = []any{v} // not nil, even if v is
	}
	return id, nil
}

// sameRepo compares the property that Cypher gave a vertex.
func sameRepo(v *graph.Vertex, other any) bool {
	return value.Equal([]any{v.Properties["repo"]}, other) == true
}

// otherSpecs says where the vertices are that only Cypher gives labels.
func otherSpecs(l *plan.Labels) []graph.ScanSpec {
	if l != nil && !l.Find.All {
		return nil
	}
	return []graph.ScanSpec{{Index: graph.IndexKind, Kinds: graph.NewKindSet(graph.Custom)}}
}

// labelSpecs says where the vertices with some labels are.
func labelSpecs(l *plan.Labels, repo graph.RepoID) []graph.ScanSpec {
	spec := graph.ScanSpec{Index: graph.IndexKind, Repo: repo}
	if l == nil || l.Find.All {
		return []graph.ScanSpec{spec}
	}
	var out []graph.ScanSpec
	if l.Find.Kinds != 0 {
		spec.Kinds = l.Find.Kinds
		out = append(out, spec)
	}
	for _, name := range l.Find.Names {
		out = append(out, graph.ScanSpec{Index: graph.IndexLabel, Value: name, Repo: repo})
	}
	return out
}

func (s *scanStep) scan(spec *graph.ScanSpec, emit func([]*read.Vertex) error) error {
	if s.byShard {
		spec.Shard = s.x.shard
	}
	if s.op.Pointed {
		return s.scanPointed(emit)
	}
	return s.x.r.Scan(s.x.ctx, spec, emit)
}

func (s *scanStep) fromCache(spec *graph.ScanSpec, emit func([]*read.Vertex) error) error {
	if s.at != s.x.r.Writes {
		s.at, s.cached = s.x.r.Writes, nil
	}
	key := string(graph.AppendScanSpec(nil, spec))
	vs, ok := s.cached[key]
	if !ok {
		err := s.scan(spec, func(batch []*read.Vertex) error {
			vs = append(vs, batch...)
			return s.x.r.Charge(int64(len(batch)) * 8)
		})
		if err != nil {
			return err
		}
		if s.cached == nil {
			s.cached = map[string][]*read.Vertex{}
		}
		s.cached[key] = vs
	}
	for at := 0; at < len(vs); at += read.BatchRows {
		part := vs[at:min(at+read.BatchRows, len(vs))]
		if err := s.x.r.Fetch(s.x.ctx, part, false); err != nil {
			return err
		}
		if err := emit(part); err != nil {
			return err
		}
	}
	return nil
}

// scanPointed finds all vertices, and those that edges lead to and nobody describes.
func (s *scanStep) scanPointed(emit func([]*read.Vertex) error) error {
	stored := map[*read.Vertex]bool{}
	var ends []*read.Vertex
	seen := map[*read.Vertex]bool{}
	all := &graph.ScanSpec{Index: graph.IndexKind}
	err := s.x.r.Scan(s.x.ctx, all, func(batch []*read.Vertex) error {
		for _, v := range batch {
			stored[v] = true
		}
		spec := graph.ExpandSpec{Out: true}
		err := s.x.r.Expand(s.x.ctx, batch, spec, func(_ int, edges []graph.HalfEdge) error {
			for i := range edges {
				if v := s.x.r.Vertex(edges[i].Other); !seen[v] && !stored[v] {
					seen[v] = true
					ends = append(ends, v)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		if err := s.x.r.Charge(int64(len(batch)) * 64); err != nil {
			return err
		}
		return emit(batch)
	})
	if err != nil {
		return err
	}
	return s.emitEnds(ends, stored, emit)
}

func (s *scanStep) emitEnds(ends []*read.Vertex, stored map[*read.Vertex]bool,
	emit func([]*read.Vertex) error) error {
	for at := 0; at < len(ends); at += read.BatchRows {
		part := ends[at:min(at+read.BatchRows, len(ends))]
		var found []*read.Vertex
		for _, v := range part {
			if !stored[v] {
				found = append(found, v)
			}
		}
		if err := s.x.r.Fetch(s.x.ctx, found, false); err != nil {
			return err
		}
		kept := found[:0]
		for _, v := range found {
			p, err := v.Read(false)
			if err != nil {
				return err
			}
			if p.Kind != graph.KindNone {
				kept = append(kept, v)
			}
		}
		if err := emit(kept); err != nil {
			return err
		}
	}
	return nil
}

// countStep counts without reading.
type countStep struct {
	flow
	op *plan.CountScan
}

func (s *countStep) push(b batch) error {
	scan := newScanStep(s.flow, &plan.LabelScan{Labels: s.op.Labels, Repo: s.op.Repo}, nil)
	totals := make(column, b.n)
	for at := range totals {
		specs, err := scan.specs(b.row(at))
		if err != nil {
			return err
		}
		var total int64
		for i := range specs {
			n, err := s.count(&specs[i], i > 0 || scan.other != nil, scan.other)
			if err != nil {
				return err
			}
			total += n
		}
		totals[at] = total
	}
	b.cols[s.op.To.N] = totals
	return s.pass(b)
}

// count counts what one index finds. Where that needs a look at the vertices, few are there: those
// with a label by Cypher that stands for kinds as well, which another index counts, and those that
// Cypher made.
func (s *countStep) count(spec *graph.ScanSpec, look bool, repo any) (int64, error) {
	if !look {
		return s.x.r.Count(s.x.ctx, spec)
	}
	var n int64
	err := s.x.r.Scan(s.x.ctx, spec, func(vs []*read.Vertex) error {
		for _, v := range vs {
			twice := s.op.Labels != nil && v.Props.KindSet()&s.op.Labels.Find.Kinds != 0
			if !twice && (repo == nil || sameRepo(v.Props, repo)) {
				n++
			}
		}
		return nil
	})
	return n, err
}
