package plan

import (
	"slices"
	"strings"
)

func (p *printer) writeOp(op Op, depth int) {
	switch op := op.(type) {
	case *Gate:
		p.line(depth, "wait for all rows")
	case *Transactions:
		p.line(depth, "in transactions of %s rows", Text(op.Rows))
		p.ops(op.Ops, depth+1)
	case *Create:
		p.line(depth, "create %s", strings.Join(op.texts(), ", "))
	case *Merge:
		p.line(depth, "merge row by row")
		p.body(op.Body, depth+1)
		p.line(depth+1, "or create %s", strings.Join(op.Create.texts(), ", "))
		for _, on := range []struct {
			what  string
			items []SetItem
		}{{"found", op.OnMatch}, {"created", op.OnCreate}} {
			if len(on.items) > 0 {
				p.line(depth+1, "where %s, %s", on.what, setTexts(on.items))
			}
		}
	case *Set:
		p.line(depth, "%s", setTexts(op.Items))
	case *Delete:
		word := "delete"
		if op.Detach {
			word = "detach and delete"
		}
		p.line(depth, "%s %s", word, texts(op.Items, ", "))
	}
}

func (op *Create) texts() []string {
	var out []string
	for _, it := range op.Items {
		switch it := it.(type) {
		case *NewVertex:
			out = append(out, "("+it.To.Name+labelText(it.Labels, it.Dynamic)+")")
		case *NewEdge:
			name := it.To.Name + ":" + it.Type + dynamicText(it.Dynamic)
			out = append(out, "("+it.From.Name+")-["+name+"]->("+it.Other.Name+")")
		}
	}
	return out
}

func dynamicText(list []Expr) string {
	if len(list) == 0 {
		return ""
	}
	return "$(" + texts(list, ", ") + ")"
}

func labelText(labels []string, dynamic []Expr) string {
	if len(dynamic) > 0 {
		labels = append(slices.Clip(labels), dynamicText(dynamic))
	}
	if len(labels) == 0 {
		return ""
	}
	return ":" + strings.Join(labels, ":")
}

func setTexts(items []SetItem) string {
	var out []string
	for i := range items {
		it := &items[i]
		of := Text(it.Of)
		switch {
		case it.Drop:
			of = "remove " + of + labelText(it.Labels, it.Dynamic)
		case it.ChangesLabels():
			of = "set " + of + labelText(it.Labels, it.Dynamic)
		case it.Single && it.Value == nil:
			of = "remove " + of + "." + it.Key + dynamicText(it.Dynamic)
		case it.Single:
			of = "set " + of + "." + it.Key + dynamicText(it.Dynamic) + " = " + Text(it.Value)
		case it.Add:
			of = "set " + of + " += " + Text(it.Value)
		default:
			of = "set " + of + " = " + Text(it.Value)
		}
		out = append(out, of)
	}
	return strings.Join(out, ", ")
}
