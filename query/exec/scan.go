package exec

import (
	"path"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// scanStep finds vertices by an index, and those that the index misses: external ones, and
// user-created ones by other properties than the name. What it finds for a second row it keeps, so
// that a product of two patterns scans once for each value.
type scanStep struct {
	flow
	op    *plan.LabelScan
	index *plan.IndexScan // nil: by label
	need  *plan.Need

	byShard bool // it is the scan of an Exchange
	asked   bool
	cached  map[string]*cachedScan
	missed  map[string]*unindexed
	lookups int // values that were looked up
}

// fewLookups is how many values are looked up one by one among the vertices that no index has.
// For more, all of those are read once.
const fewLookups = 8

// scanRequest is what one row asks of a scan.
type scanRequest struct {
	specs  []graph.ScanSpec
	missed []graph.ScanSpec // find what specs miss, and may find the same again
	values []any            // of an exact lookup
	repo   any              // the value that the property must have, if the scan has a Repo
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
	q, err := s.request(s.trunk.row(at))
	if err != nil {
		return err
	}
	s.lookups += len(q.values)
	seen := map[graph.VertexID]bool{}
	emit := func(vs []*read.Vertex) error {
		s.expect(len(vs))
		for _, v := range vs {
			p, err := v.Read(false)
			if err != nil {
				return err
			}
			if !s.meets(p, q) || s.repeats(p, seen) {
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
	for i, spec := range slices.Concat(q.specs, q.missed) {
		switch {
		case i >= len(q.specs) && q.values != nil && s.lookups > fewLookups:
			err = s.byValue(&spec, q.values, emit)
		case single || spec.Index == graph.IndexExternal && q.values != nil:
			err = s.scan(&spec, q, emit)
		default:
			err = s.fromCache(&spec, emit)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// meets reports whether a vertex has the labels and the repository that are asked for.
func (s *scanStep) meets(p *graph.Vertex, q *scanRequest) bool {
	if !s.op.Labels.Meets(p) {
		return false
	}
	if s.op.Repo == nil {
		return true
	}
	if given, ok := p.Properties["repo"]; ok {
		return value.Equal(s.x.opts.Env.Load(given), q.repo) == true
	}
	name, _ := q.repo.(string)
	return name != "" && name == s.x.r.Snapshot().RepoName(p.Repo)
}

// repeats reports whether a vertex was passed on before. By labels only those can be found twice
// that Cypher has changed.
func (s *scanStep) repeats(p *graph.Vertex, seen map[graph.VertexID]bool) bool {
	if s.index == nil && len(p.Labels) == 0 && p.Properties["repo"] == nil {
		return false
	}
	had := seen[p.ID]
	seen[p.ID] = true
	return had
}

// request returns what has to be scanned for a row.
func (s *scanStep) request(w row) (q *scanRequest, err error) {
	q = &scanRequest{}
	var repo graph.RepoID
	if s.op.Repo != nil {
		if q.repo, err = s.x.eval(s.op.Repo, w); err != nil || q.repo == nil {
			return q, err
		}
		name, _ := q.repo.(string)
		q.specs = []graph.ScanSpec{{Index: graph.IndexUser, Value: "repo"}}
		var known bool
		if repo, known = s.x.r.Snapshot().RepoID(name); !known {
			return q, s.x.noteScans(labelSpecs(s.op.Labels, 0))
		}
	}
	if s.index != nil {
		values, err := s.x.values(s.index.By, w, s.index.Many)
		if err != nil || len(values) == 0 {
			return &scanRequest{}, err
		}
		if specs, ok := s.indexSpecs(values, repo); ok {
			q.specs = append(specs, q.specs...)
			return q, s.indexMisses(q, values)
		}
	}
	q.specs = append(labelSpecs(s.op.Labels, repo), q.specs...)
	q.missed = s.externalSpecs()
	return q, nil
}

// externalSpecs returns the scans for external vertices that may match. They have no repository.
func (s *scanStep) externalSpecs() []graph.ScanSpec {
	switch {
	case s.op.Repo != nil:
	case s.op.Labels.External():
		return []graph.ScanSpec{{Index: graph.IndexExternal}}
	case s.op.Labels.Annotated():
		return []graph.ScanSpec{{Index: graph.IndexUser}}
	}
	return nil
}

// indexSpecs returns the lookups of some values; it is not ok for what no index has.
func (s *scanStep) indexSpecs(values []any, repo graph.RepoID) (out []graph.ScanSpec, ok bool) {
	spec := graph.ScanSpec{Index: s.index.Index, Match: s.index.Match, Repo: repo}
	if l := s.op.Labels; l != nil && !l.Find.All && l.Find.Kinds != 0 {
		if spec.Kinds = l.Find.Kinds; len(l.Find.Names) > 0 {
			spec.Kinds |= graph.NewKindSet(graph.Custom)
		}
	}
	seen := map[string]bool{}
	for _, v := range values {
		text, ok := v.(string)
		if !ok || text == "" {
			return nil, false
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
				seen[name], spec.Value = true, name
				out = append(out, spec)
			}
		}
	}
	return out, true
}

// property is the one that the index is asked for.
func (s *scanStep) property() string {
	switch {
	case s.index.Qualified:
		return "qualified_name"
	case s.index.Base:
		return "path"
	}
	return "name"
}

// indexMisses adds the scans that find what the index does not have.
func (s *scanStep) indexMisses(q *scanRequest, values []any) error {
	if s.index.Match == graph.MatchExact {
		q.values = values
	}
	if q.missed = s.externalSpecs(); s.property() == "name" {
		return nil
	}
	q.missed = append(q.missed, graph.ScanSpec{Index: graph.IndexUser, Value: s.property()})
	return s.x.noteScans(labelSpecs(s.op.Labels, 0))
}

// labelSpecs returns the index scans for vertices with some labels.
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

// scan reads one index. External vertices are narrowed by the names that the request looks up.
func (s *scanStep) scan(spec *graph.ScanSpec, q *scanRequest,
	emit func([]*read.Vertex) error) error {
	if s.byShard {
		spec.Shard = s.x.shard
	}
	if spec.Index != graph.IndexExternal || s.index == nil || q == nil {
		return s.x.scan(spec, emit)
	}
	for _, lookup := range q.specs {
		if lookup.Index != graph.IndexName { // all are asked for
			return s.x.scan(spec, emit)
		}
		spec.Value, spec.Match = lookup.Value, lookup.Match
		if err := s.x.scan(spec, emit); err != nil {
			return err
		}
	}
	return nil
}

// byValue passes on the vertices of a scan whose property has one of the values.
func (s *scanStep) byValue(spec *graph.ScanSpec, values []any,
	emit func([]*read.Vertex) error) error {
	key := string(graph.AppendScanSpec(nil, spec))
	if s.missed == nil {
		s.missed = map[string]*unindexed{}
	}
	if s.missed[key] == nil {
		s.missed[key] = &unindexed{x: s.x}
	}
	vs, err := s.missed[key].having(spec, s.property(), values)
	if err != nil {
		return err
	}
	return emit(vs)
}

// countStep counts without reading.
type countStep struct {
	flow
	op *plan.CountScan
}

func (s *countStep) push(b batch) (err error) {
	scan := newScanStep(s.flow, &plan.LabelScan{Labels: s.op.Labels, Repo: s.op.Repo}, nil)
	b.cols[s.op.To.N], err = fill(b.n, func(at int) (any, error) {
		q, err := scan.request(b.row(at))
		if err != nil {
			return nil, err
		}
		return s.count(scan, q)
	})
	if err != nil {
		return err
	}
	return s.pass(b)
}

// count has the first index count by itself. The other scans find few vertices, of which those are
// added that the index lacks.
func (s *countStep) count(scan *scanStep, q *scanRequest) (n int64, err error) {
	specs := slices.Concat(q.specs, q.missed)
	counted := func(*graph.Vertex) bool { return false }
	if len(specs) > 0 && !specs[0].Index.Derived() {
		n, err = s.x.r.Count(s.x.ctx, &specs[0])
		counted, specs = specs[0].Finds, specs[1:]
	}
	seen := map[graph.VertexID]bool{}
	for i := 0; err == nil && i < len(specs); i++ {
		err = s.x.scan(&specs[i], func(vs []*read.Vertex) error {
			for _, v := range vs {
				if scan.meets(v.Props, q) && !counted(v.Props) && !scan.repeats(v.Props, seen) {
					n++
				}
			}
			return nil
		})
	}
	return n, err
}
