package plan

import (
	"maps"
	"math"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/query/ast"
)

// Shares of rows that conditions keep, where nothing is known.
const (
	keepEqual  = 0.1
	keepOther  = 0.3
	rowsOfList = 10  // of UNWIND, of a procedure
	manyRows   = 1e9 // beyond that all are the same
)

// estimator says about how many rows steps give, by the statistics of the graph. It follows the
// steps in their order.
type estimator struct {
	stats  *statistics.Graph
	labels map[int]*Labels // by slot: what is known of the vertex there
	via    map[int]*Expand // by slot: what led there, as long as the labels are not known
	found  Expr            // what the last step looked up: the filter behind it keeps almost all
	rows   map[Op]float64  // that each step gives
	work   float64         // vertices and edges that the steps look at, and requests
}

func newEstimator(s *statistics.Graph) *estimator {
	return &estimator{stats: s, labels: map[int]*Labels{}, via: map[int]*Expand{},
		rows: map[Op]float64{}}
}

// cost returns the work of steps that would follow.
func (e *estimator) cost(ops []Op) float64 {
	next := newEstimator(e.stats)
	next.labels, next.via = maps.Clone(e.labels), maps.Clone(e.via)
	next.steps(ops, 1)
	return next.work
}

// steps follows steps that begin with some rows, and returns how many they end with.
func (e *estimator) steps(ops []Op, rows float64) float64 {
	for _, op := range ops {
		rows = min(e.step(op, rows), manyRows)
		e.rows[op] = rows
		e.work = float64(e.work+rows) + 1
	}
	return rows
}

func (e *estimator) step(op Op, rows float64) float64 {
	switch op := op.(type) {
	case *Seek:
		e.labels[op.To.N] = op.Labels
		return rows * several(op.Many)
	case *IndexScan:
		e.labels[op.To.N], e.found = op.Labels, op.By
		found := map[graph.Match]float64{graph.MatchExact: costName * several(op.Many),
			graph.MatchPrefix: costPrefix}[op.Match]
		if found == 0 {
			found = costSubstring
		}
		return rows * min(found, e.vertices(op.Labels))
	case *LabelScan:
		e.labels[op.To.N] = op.Labels
		if op.Key != nil {
			return rows
		}
		if len(op.Join) > 0 {
			e.work, e.found = float64(e.work+e.vertices(op.Labels)), op.Join[0].Row
			return rows * min(costName, e.vertices(op.Labels))
		}
		return rows * e.vertices(op.Labels)
	case *Exchange:
		return e.steps(op.Ops, rows)
	case *Expand:
		return rows * e.expand(op)
	case *Shortest:
		return rows * float64(op.Count)
	case *Repeat:
		return e.body(op.Body, rows) * float64(min(op.Max, 2))
	case *Choose:
		return min(e.body(op.Body, rows), rows*float64(op.Count))
	case *Filter:
		for _, c := range op.Conds {
			rows *= e.keeps(c)
		}
		return rows
	}
	return e.computing(op, rows)
}

func several(many bool) float64 {
	if many {
		return rowsOfList
	}
	return 1
}

func (e *estimator) computing(op Op, rows float64) float64 {
	switch op := op.(type) {
	case *CountScan:
		return rows
	case *CountReach:
		return 1
	case *Aggregate:
		if len(op.Keys) == 0 {
			return 1
		}
		return math.Ceil(math.Sqrt(rows))
	case *Limit:
		if c, ok := op.N.(*Const); ok {
			if n, ok := c.Value.(int64); ok {
				return min(rows, float64(n))
			}
		}
	case *Unwind:
		if l, ok := op.List.(*List); ok {
			return rows * float64(len(l.Items))
		}
		return rows * rowsOfList
	case *Procedure:
		return rows * rowsOfList
	case *Optional:
		return max(rows, e.body(op.Body, rows))
	case *Collect:
		e.body(op.Body, rows)
	case *CallQuery:
		if found := e.body(op.Body, rows); !op.Unit {
			return found
		}
	case *Merge:
		return max(rows, e.body(op.Body, rows))
	}
	return rows
}

// body follows a subquery, which runs for all rows together.
func (e *estimator) body(b *Body, rows float64) float64 {
	total := 0.0
	for _, ops := range b.Parts {
		total += e.steps(ops, rows)
	}
	return total
}

// vertices returns how many vertices have some labels.
func (e *estimator) vertices(l *Labels) float64 {
	if l == nil {
		return float64(e.stats.Vertices(0))
	}
	n := 0.0
	if l.Kinds != 0 {
		n = float64(e.stats.Vertices(l.Kinds))
	}
	if len(l.Find.Names) > 0 {
		n += min(costLabel, float64(e.stats.Vertices(graph.NewKindSet(graph.Custom))))
	}
	return max(n, 1)
}

// kinds returns the kinds that a slot's vertex may have, zero for any.
func (e *estimator) kinds(s *Slot) graph.KindSet {
	if l := e.labels[s.N]; l != nil {
		return l.Kinds
	}
	return 0
}

// degree returns how many edges a vertex has on average; what transactions made up is not counted,
// and taken as usual.
func (e *estimator) degree(kinds graph.KindSet, t *Types, out, in bool) float64 {
	vertices := e.stats.Vertices(kinds)
	if vertices == 0 || t.Set == 0 && len(t.Named) > 0 ||
		kinds == graph.NewKindSet(graph.Custom) {
		return costHop
	}
	return float64(e.stats.Edges(kinds, t.Set, out, in)) / float64(vertices)
}

// expand returns how many rows an Expand makes of one.
func (e *estimator) expand(op *Expand) float64 {
	each := e.degree(e.kinds(op.From), &op.Types, op.Out, op.In)
	found := each
	if op.Variable {
		found = 0
		last := e.degree(0, &op.Types, op.Out, op.In) // of what was reached
		for i, level := 1, each; i <= min(op.Max, deepEnough); i++ {
			if i >= op.Min {
				found = float64(found + level)
			}
			level *= last
		}
		if op.Reach {
			found = min(found, e.vertices(nil))
		}
	}
	if op.Into {
		e.work = float64(e.work + found)
		return min(found/e.vertices(e.labels[op.To.N]), 1)
	}
	delete(e.labels, op.To.N)
	e.via[op.To.N] = op
	return found
}

// share returns the share of edges of some types that lead to vertices with some labels. Out and in
// are seen from where the edges are followed.
func (e *estimator) share(l *Labels, t *Types, out, in bool) float64 {
	all := e.stats.Edges(0, t.Set, in, out)
	switch {
	case l == nil:
		return 1
	case all == 0 || l.Kinds == 0 || t.Set == 0 && len(t.Named) > 0:
		return e.vertices(l) / e.vertices(nil)
	}
	return float64(e.stats.Edges(l.Kinds, t.Set, in, out)) / float64(all)
}

// deepEnough is after how many edges a path of any length has most of its ends.
const deepEnough = 6

// keeps returns the share of rows for which a condition holds.
func (e *estimator) keeps(c Expr) float64 {
	switch c := c.(type) {
	case *HasLabels:
		s, ok := c.Of.(*Slot)
		if !ok {
			return keepOther
		}
		all, via := e.stats.Vertices(e.kinds(s)), e.via[s.N]
		e.labels[s.N] = c.Labels
		if delete(e.via, s.N); via != nil {
			return e.share(c.Labels, &via.Types, via.Out, via.In)
		}
		return min(e.vertices(c.Labels)/max(float64(all), 1), 1)
	case *IsVertex:
		return 1
	case *Binary:
		switch c.Op {
		case ast.And:
			return e.keeps(c.L) * e.keeps(c.R)
		case ast.Or:
			return min(e.keeps(c.L)+e.keeps(c.R), 1)
		case ast.Eq:
			return e.equal(c)
		}
	}
	return keepOther
}

// equal is for a comparison: names, keys and paths tell almost all vertices apart.
func (e *estimator) equal(c *Binary) float64 {
	for _, x := range []Expr{c.L, c.R} {
		p, ok := x.(*Prop)
		if !ok {
			continue
		}
		if e.found != nil && (c.L == e.found || c.R == e.found) {
			return 1
		}
		switch s, _ := p.Of.(*Slot); p.Key {
		case "name", "key", "qualified_name", "path":
			if s != nil && s.Kind == VertexVar {
				return min(costName/e.vertices(e.labels[s.N]), 1)
			}
		}
	}
	return keepEqual
}

// parallelFrom is how many vertices a scan reads at least to be worth several cores.
const parallelFrom = 10_000

// estimate notes how many rows the steps of a query give, if there are statistics.
func (q *Query) estimate(s *statistics.Graph) {
	if s == nil {
		return
	}
	e := newEstimator(s)
	for _, p := range q.Parts {
		e.steps(p.Ops, 1)
	}
	q.rows = e.rows
	for _, p := range q.Parts {
		if len(p.Ops) == 0 {
			continue
		}
		first := p.Ops[0]
		if x, ok := first.(*Exchange); ok {
			first = x.Ops[0]
			x.Parallel = q.rows[first] >= parallelFrom && !isOp[*Limit](x.Ops[len(x.Ops)-1])
			q.Parallel = q.Parallel || x.Parallel
		}
		q.Wide = q.Wide || !q.Writes && q.rows[first] >= parallelFrom
	}
}
