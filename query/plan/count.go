package plan

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
)

// countOnly replaces counting all that a scan finds by asking for the number.
func countOnly(ops []Op) []Op {
	if len(ops) < 2 {
		return ops
	}
	scan, ok := ops[0].(*LabelScan)
	agg, ok2 := ops[1].(*Aggregate)
	if !ok || !ok2 || len(agg.Keys) > 0 || len(agg.Aggs) != 1 || agg.Row != nil {
		return ops
	}
	if l := scan.Labels; l != nil && !l.counted() {
		return ops
	}
	a := agg.Aggs[0]
	if a.Fn.Name != "count" || len(a.Args) > 0 && a.Args[0] != Expr(scan.To) {
		return ops
	}
	count := &CountScan{To: a.To, Labels: scan.Labels, Repo: scan.Repo}
	return append([]Op{count}, ops[2:]...)
}

// countReached replaces counting the ends of a search by asking for their number, so that no row is
// made of each.
func countReached(ops []Op) []Op {
	for i, op := range ops {
		reach, ok := op.(*Expand)
		if !ok || !reach.Reach || reach.Into || reach.Edge != nil {
			continue
		}
		count, rest := &CountReach{Reach: reach}, ops[i+1:]
		if count.Others = len(rest) > 0 && keepsApart(rest[0], reach.From, reach.To); count.Others {
			rest = rest[1:]
		}
		if len(rest) > 0 {
			count.To = countsDistinct(rest[0], reach.To)
		}
		if count.To != nil {
			return slices.Concat(ops[:i], []Op{count}, countReached(rest[1:]))
		}
	}
	return ops
}

// keepsApart tells whether a step is WHERE a <> b and no more.
func keepsApart(op Op, a, b Expr) bool {
	f, ok := op.(*Filter)
	if !ok || len(f.Conds) != 1 {
		return false
	}
	c, ok := f.Conds[0].(*Binary)
	return ok && c.Op == ast.Neq && (c.L == a && c.R == b || c.L == b && c.R == a)
}

// countsDistinct returns where a step puts count(DISTINCT of); nil if it does anything else.
func countsDistinct(op Op, of Expr) *Slot {
	agg, ok := op.(*Aggregate)
	if !ok || len(agg.Keys) > 0 || len(agg.Aggs) != 1 || agg.Row != nil {
		return nil
	}
	if a := agg.Aggs[0]; a.Fn.Name == "count" && a.Distinct && a.Args[0] == of {
		return a.To
	}
	return nil
}
