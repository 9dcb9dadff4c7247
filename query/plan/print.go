package plan

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
)

// Line is a line of a plan as people read it.
type Line struct {
	Depth    int
	Text     string
	Of       any   // the Op, or the *Part for what it returns; nil for what is no step
	Expected int64 // rows of the step, by the statistics; -1 if nothing is known
}

// Lines shows the plan, one step a line in the order in which they run; steps that run for each row
// of another one are indented below it.
func (q *Query) Lines() []Line {
	var p printer
	for i, part := range q.Parts {
		if i > 0 {
			p.union(0, q.Distinct)
		}
		p.ops(part.Ops, 0)
		p.line(0, "return %s", strings.Join(q.Columns, ", "))
		p.lines[len(p.lines)-1].Of = part
	}
	for i := range p.lines {
		p.lines[i].Expected = -1
		if op, ok := p.lines[i].Of.(Op); ok && q.rows != nil {
			p.lines[i].Expected = int64(math.Ceil(q.rows[op]))
		}
	}
	return p.lines
}

// String returns the lines, indented, with the rows that are expected.
func (q *Query) String() string {
	var out strings.Builder
	for _, l := range q.Lines() {
		out.WriteString(strings.Repeat("  ", l.Depth) + l.Text)
		if l.Expected >= 0 {
			fmt.Fprintf(&out, "  ~%d rows", l.Expected)
		}
		out.WriteByte('\n')
	}
	return out.String()
}

type printer struct{ lines []Line }

func (p *printer) line(depth int, format string, args ...any) {
	p.lines = append(p.lines, Line{Depth: depth, Text: fmt.Sprintf(format, args...)})
}

func (p *printer) union(depth int, distinct bool) {
	word := "union all"
	if distinct {
		word = "union"
	}
	p.line(depth, "%s", word)
}

// ops writes steps; the first line of each one stands for it.
func (p *printer) ops(ops []Op, depth int) {
	for _, op := range ops {
		at := len(p.lines)
		p.op(op, depth)
		p.lines[at].Of = op
	}
}

// body writes the parts of a subquery below its step.
func (p *printer) body(b *Body, depth int) {
	for i, ops := range b.Parts {
		if i > 0 {
			p.union(depth, b.Distinct != nil)
		}
		p.ops(ops, depth)
	}
}

func (p *printer) op(op Op, depth int) {
	switch op := op.(type) {
	case *Seek:
		by := "id"
		if op.Key {
			by = "key"
		}
		p.line(depth, "seek %s by %s %s %s", element(op.To, op.Labels), by, equals(op.Many), Text(op.By))
	case *IndexScan:
		p.line(depth, "index scan %s by %s%s", element(op.To, op.Labels), op.what(), repoText(op.Repo))
	case *LabelScan:
		p.line(depth, "%s%s", op.what(), repoText(op.Repo))
	case *CountScan:
		p.line(depth, "count %s as %s%s", element(&Slot{}, op.Labels), op.To.Name, repoText(op.Repo))
	case *Exchange:
		p.line(depth, "exchange %s from each shard", cmp.Or(slotNames(op.Passes), "rows"))
		p.ops(op.Ops, depth+1)
	case *Shortest:
		p.shortest(op, depth)
	case *Expand, *CountReach, *Ends, *Repeat, *Choose:
		p.followOp(op, depth)
	case *Filter:
		p.line(depth, "filter %s", texts(op.Conds, " AND "))
	case *MakePath:
		p.line(depth, "path %s", op.To.Name)
	case *Optional:
		p.line(depth, "optional")
		p.body(op.Body, depth+1)
	case *Collect:
		p.line(depth, "%s %s", [...]string{"exists", "count rows", "list"}[op.Mode], op.To.Name)
		p.body(op.Body, depth+1)
		if op.Yield != nil {
			p.line(depth+1, "yield %s", Text(op.Yield))
		}
	case *CallQuery:
		p.line(depth, "call")
		p.body(op.Body, depth+1)
	case *Procedure:
		var names []string
		for _, y := range op.Yield {
			names = append(names, y.To.Name)
		}
		p.line(depth, "call %s(%s) yield %s", op.Signature.Name, texts(op.Args, ", "),
			strings.Join(names, ", "))
	default:
		p.projectionOp(op, depth)
	}
}

func (p *printer) followOp(op Op, depth int) {
	switch op := op.(type) {
	case *Expand:
		more := uniqueText(op.Unique) + eachText(op.Each)
		if op.Until != nil {
			more += " until " + cmp.Or(texts(op.Until, " AND "), "the first")
		}
		if op.Shared {
			more += " from all rows at once"
		}
		if op.For != nil {
			more += " for " + assigns(op.For)
		}
		p.line(depth, "%s %s%s", op.verb(), op.pattern(), more)
	case *CountReach:
		but := ""
		if op.Others {
			but = " but " + op.Reach.From.Name
		}
		p.line(depth, "count reach %s%s as %s", op.Reach.pattern(), eachText(op.Reach.Each)+but,
			op.To.Name)
	case *Ends:
		x := Expand{From: op.Left, To: op.Right, Edge: op.Edge, Out: op.Out, In: op.In}
		p.line(depth, "ends %s%s", x.pattern(), uniqueText(op.Unique))

	case *Repeat:
		p.line(depth, "repeat %s from (%s) to (%s)%s", lengthText(op.Min, op.Max), op.From.Name,
			op.To.Name, uniqueText(op.Unique))
		p.body(op.Body, depth+1)
	case *Choose:
		groups := ""
		if op.Groups {
			groups = " lengths"
		}
		p.line(depth, "shortest %d%s of %s", op.Count, groups, op.Path.Name)
		p.body(op.Body, depth+1)
	}
}

func (p *printer) projectionOp(op Op, depth int) {
	switch op := op.(type) {
	case *Project:
		p.line(depth, "project %s", assigns(op.Items))
	case *Aggregate:
		var aggs []string
		for _, a := range op.Aggs {
			arg := "*"
			if len(a.Args) > 0 {
				arg = texts(a.Args, ", ")
			}
			if a.Distinct {
				arg = "DISTINCT " + arg
			}
			aggs = append(aggs, fmt.Sprintf("%s(%s) AS %s", a.Fn.Name, arg, a.To.Name))
		}
		by := ""
		if len(op.Keys) > 0 {
			by = " by " + assigns(op.Keys)
		}
		p.line(depth, "aggregate %s%s", strings.Join(aggs, ", "), by)
	case *Distinct:
		p.line(depth, "distinct %s", slotNames(op.Slots))
	case *Sort:
		var keys []string
		for _, k := range op.Keys {
			text := Text(k.Expr)
			if k.Desc {
				text += " DESC"
			}
			keys = append(keys, text)
		}
		word := "sort"
		if op.Limit != nil {
			word = "top"
		}
		p.line(depth, "%s %s", word, strings.Join(keys, ", "))
	case *Skip:
		p.line(depth, "skip %s", Text(op.N))
	case *Limit:
		n := op.N
		if op.Skip != nil {
			n = &Binary{ast.Add, op.Skip, n}
		}
		p.line(depth, "limit %s", Text(n))
	case *Unwind:
		p.line(depth, "unwind %s AS %s", Text(op.List), op.To.Name)
	default:
		p.writeOp(op, depth)
	}
}

func element(s *Slot, l *Labels) string { return "(" + s.Name + l.String() + ")" }

func equals(many bool) string {
	if many {
		return "IN"
	}
	return "="
}

func (op *LabelScan) what() string {
	if op.Key != nil {
		return "find " + element(op.To, op.Labels) + op.Key.text()
	}
	if len(op.Join) == 0 {
		return "scan " + element(op.To, op.Labels)
	}
	var keys []Expr
	for _, k := range op.Join {
		if k.Many {
			keys = append(keys, &Binary{ast.MemberOf, k.Own, k.Row})
		} else {
			keys = append(keys, &Binary{ast.Eq, k.Own, k.Row})
		}
	}
	return "hash join " + element(op.To, op.Labels) + " on " + texts(keys, " AND ")
}

func (op *IndexScan) what() string {
	name := map[graph.Index]string{graph.IndexName: "name", graph.IndexPath: "path"}[op.Index]
	switch {
	case op.Qualified:
		name = "last part of qualified_name"
	case op.Base:
		name = "last part of path"
	}
	how := [...]string{equals(op.Many), "STARTS WITH", "with"}[op.Match]
	return name + " " + how + " " + Text(op.By)
}

func repoText(e Expr) string {
	if e == nil {
		return ""
	}
	return " in repo " + Text(e)
}

func slotNames(slots []*Slot) string {
	var names []string
	for _, s := range slots {
		names = append(names, s.Name)
	}
	return strings.Join(names, ", ")
}

func (p *printer) shortest(op *Shortest, depth int) {
	all := "shortest path"
	switch {
	case op.Groups && op.Count == 1:
		all = "all shortest paths"
	case op.Groups:
		all = fmt.Sprintf("shortest %d lengths", op.Count)
	case op.Count > 1:
		all = fmt.Sprintf("shortest %d paths", op.Count)
	}
	x := Expand{From: op.From, To: op.To, Edge: op.Edges, Out: op.Out, In: op.In, Types: op.Types,
		Variable: true, Min: op.Min, Max: op.Max}
	if op.Bare {
		x.Edge = nil
	}
	p.line(depth, "%s %s%s", all, x.pattern(), eachText(op.Each))
	if op.Accept != nil {
		p.body(op.Accept, depth+1)
	}
}

func eachText(filters []HopFilter) string {
	var conds []Expr
	for _, f := range filters {
		conds = append(conds, f.Cond)
	}
	if len(conds) == 0 {
		return ""
	}
	return " where each " + texts(slices.Compact(conds), " AND ")
}

func uniqueText(slots []*Slot) string {
	if len(slots) == 0 {
		return ""
	}
	return " other than " + slotNames(slots)
}

func (op *Expand) verb() string {
	switch {
	case op.Reach:
		return "reach"
	case op.Variable && op.Into:
		return "trails into"
	case op.Variable:
		return "trails"
	case op.Into:
		return "expand into"
	}
	return "expand"
}

// pattern writes an edge as a pattern from where it is followed.
func (op *Expand) pattern() string {
	inner := ""
	if op.Edge != nil {
		inner = op.Edge.Name
	}
	inner += op.Types.String()
	if op.Variable {
		inner += "*" + lengthText(op.Min, op.Max)
	}
	left, right := "-", "-"
	if op.In && !op.Out {
		left = "<-"
	}
	if op.Out && !op.In {
		right = "->"
	}
	return fmt.Sprintf("(%s)%s[%s]%s(%s)", op.From.Name, left, inner, right, op.To.Name)
}

func lengthText(least, most int) string {
	if most == Unbounded {
		return fmt.Sprintf("%d..", least)
	}
	return fmt.Sprintf("%d..%d", least, most)
}

func assigns(items []Assign) string {
	var out []string
	for _, a := range items {
		text := Text(a.Expr)
		if text != a.To.Name {
			text += " AS " + a.To.Name
		}
		out = append(out, text)
	}
	return strings.Join(out, ", ")
}

func texts(list []Expr, sep string) string {
	var out []string
	for _, e := range list {
		out = append(out, Text(e))
	}
	return strings.Join(out, sep)
}

// Text writes a bound expression.
func Text(e Expr) string {
	switch e := e.(type) {
	case nil:
		return ""
	case *Const:
		return constText(e.Value)
	case *Param:
		return "$" + e.Name
	case *Slot:
		return e.Name
	case *Prop:
		return Text(e.Of) + "." + e.Key
	case *HasLabels:
		return Text(e.Of) + e.Labels.String()
	case *IsVertex:
		return e.X.Name + " IS NODE"
	case *Unary:
		if e.Op == ast.Not {
			return "NOT " + Text(e.X)
		}
		return e.Op.String() + Text(e.X)
	case *Binary:
		return operand(e.L) + " " + e.Op.String() + " " + operand(e.R)
	case *IsNull:
		if e.Not {
			return operand(e.X) + " IS NOT NULL"
		}
		return operand(e.X) + " IS NULL"
	case *Call:
		return e.Fn.Name + "(" + texts(e.Args, ", ") + ")"
	}
	return compoundText(e)
}

func operand(e Expr) string {
	if _, ok := e.(*Binary); ok {
		return "(" + Text(e) + ")"
	}
	return Text(e)
}

func constText(v any) string {
	switch v := v.(type) {
	case nil:
		return "null"
	case string:
		return strconv.Quote(v)
	}
	return fmt.Sprint(v)
}

func compoundText(e Expr) string {
	clause := func(word string, e Expr) string {
		if e == nil {
			return ""
		}
		return word + Text(e)
	}
	switch e := e.(type) {
	case *Index:
		return Text(e.Of) + "[" + Text(e.Key) + "]"
	case *Slice:
		return Text(e.Of) + "[" + Text(e.From) + ".." + Text(e.To) + "]"
	case *Case:
		text := "CASE" + clause(" ", e.Subject)
		for i := range e.When {
			text += " WHEN " + Text(e.When[i]) + " THEN " + Text(e.Then[i])
		}
		return text + clause(" ELSE ", e.Else) + " END"
	case *ListComp:
		return "[" + e.Slot.Name + " IN " + Text(e.List) + clause(" WHERE ", e.Where) +
			clause(" | ", e.Yield) + "]"
	case *Quantifier:
		word := [...]string{"all", "any", "none", "single"}[e.Kind]
		return word + "(" + e.Slot.Name + " IN " + Text(e.List) + clause(" WHERE ", e.Where) + ")"
	case *Reduce:
		return "reduce(" + e.Acc.Name + " = " + Text(e.Init) + ", " + e.Slot.Name + " IN " +
			Text(e.List) + " | " + Text(e.Yield) + ")"
	case *List:
		return "[" + texts(e.Items, ", ") + "]"
	case *Map:
		var out []string
		for i, k := range e.Keys {
			out = append(out, k+": "+Text(e.Values[i]))
		}
		return "{" + strings.Join(out, ", ") + "}"
	case *Steps:
		return "each(" + Text(e.Value) + ")"
	}
	return "?"
}
