package parse

import (
	"strconv"

	"github.com/codegraphdb/codegraph/query/ast"
)

func (w *printer) path(p *ast.Path) {
	if p.Var.Present() {
		w.variable(p.Var.Text)
		w.str(" = ")
	}
	switch p.Search {
	case ast.ShortestPath:
		w.str("shortestPath(")
		defer w.str(")")
	case ast.AllShortestPaths:
		w.str("allShortestPaths(")
		defer w.str(")")
	case ast.ShortestK, ast.ShortestGroups:
		w.str("SHORTEST ")
		w.int(p.Count)
		if p.Search == ast.ShortestGroups {
			w.str(" GROUPS")
		}
		w.str(" ")
	}
	where := p.Where
	if where != nil && p.Start.End == 0 {
		w.str("(")
		defer func() { w.where(p.Where); w.str(")") }()
	}
	w.vertex(&p.Start, where)
	for i := range p.Hops {
		h := &p.Hops[i]
		if h.Repeat != nil {
			w.repeat(h.Repeat)
		} else {
			w.edge(&h.Edge)
		}
		w.vertex(&h.To, nil)
	}
}

func (w *printer) repeat(r *ast.Repeat) {
	w.str("(")
	w.inside(func() {
		w.path(&r.Path)
		w.where(r.Where)
	})
	w.str("){")
	w.int(max(r.Length.Min, 0))
	if r.Length.Max != r.Length.Min {
		w.str(",")
		if r.Length.Max != ast.Unbounded {
			w.int(r.Length.Max)
		}
	}
	w.str("}")
}

// vertex prints a vertex; the zero value stands for one that was not written.
func (w *printer) vertex(v *ast.VertexPattern, where ast.Expr) {
	if v.End == 0 {
		return
	}
	w.str("(")
	w.inside(func() {
		if v.Var.Present() {
			w.variable(v.Var.Text)
		}
		w.labels(&v.Labels)
		w.props(v.Props, v.Var.Present() || v.Labels.Op != ast.NoLabels)
		w.where(where)
	})
	w.str(")")
}

// labels prints a condition on labels with its colon, if there is one. A "|" that would end the
// expression around it stands in parentheses.
func (w *printer) labels(l *ast.Labels) {
	if l.Op == ast.NoLabels {
		return
	}
	w.str(":")
	w.label(l, l.Op == ast.LabelOr && w.barStops)
}

func (w *printer) label(l *ast.Labels, closed bool) {
	if closed {
		w.str("(")
		defer w.str(")")
	}
	switch l.Op {
	case ast.LabelIs:
		w.name(l.Name.Text)
	case ast.LabelAllOf, ast.LabelAnyOf:
		w.str(map[ast.LabelOp]string{ast.LabelAllOf: "$(", ast.LabelAnyOf: "$any("}[l.Op])
		w.inside(func() { w.expr(l.Expr, precOr) })
		w.str(")")
	case ast.LabelWild:
		w.str("%")
	case ast.LabelNot:
		w.str("!")
		w.label(&l.Of[0], len(l.Of[0].Of) > 1)
	case ast.LabelAnd, ast.LabelOr:
		for i := range l.Of {
			switch {
			case i == 0:
			case l.Op == ast.LabelAnd:
				w.str(":")
			default:
				w.str("|")
			}
			of := &l.Of[i]
			w.label(of, of.Op == ast.LabelOr || of.Op == ast.LabelAnd && l.Op == ast.LabelAnd)
		}
	}
}

// props prints the properties of a pattern; space says whether something stands before them.
func (w *printer) props(e ast.Expr, space bool) {
	if e == nil {
		return
	}
	if space {
		w.str(" ")
	}
	w.expr(e, precPrimary)
}

func (w *printer) edge(e *ast.EdgePattern) {
	if e.Direction == ast.In {
		w.str("<")
	}
	w.str("-")
	if e.Var.Present() || e.Types.Op != ast.NoLabels || e.Length.Variable || e.Props != nil {
		w.str("[")
		w.inside(func() { w.edgeDetail(e) })
		w.str("]")
	}
	w.str("-")
	if e.Direction == ast.Out {
		w.str(">")
	}
}

func (w *printer) edgeDetail(e *ast.EdgePattern) {
	if e.Var.Present() {
		w.variable(e.Var.Text)
	}
	w.labels(&e.Types)
	w.length(e.Length)
	w.props(e.Props, e.Var.Present() || e.Types.Op != ast.NoLabels || e.Length.Variable)
}

func (w *printer) length(l ast.Length) {
	if !l.Variable {
		return
	}
	w.str("*")
	if l.Min != ast.Unbounded {
		w.int(l.Min)
	}
	if l.Min == l.Max {
		return
	}
	w.str("..")
	if l.Max != ast.Unbounded {
		w.int(l.Max)
	}
}

func (w *printer) int(n int) { w.out = strconv.AppendInt(w.out, int64(n), 10) }
