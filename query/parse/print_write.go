package parse

import "github.com/codegraphdb/codegraph/query/ast"

// write prints a clause that changes the graph.
func (w *printer) write(c ast.Clause) {
	switch c := c.(type) {
	case *ast.Create:
		w.str("CREATE ")
		w.paths(c.Paths)
	case *ast.Merge:
		w.str("MERGE ")
		w.path(&c.Path)
		w.setItems(" ON CREATE SET ", c.OnCreate)
		w.setItems(" ON MATCH SET ", c.OnMatch)
	case *ast.Set:
		w.setItems("SET ", c.Items)
	case *ast.Remove:
		w.str("REMOVE ")
		w.list(c.Items)
	case *ast.Delete:
		if c.Detach {
			w.str("DETACH ")
		}
		w.str("DELETE ")
		w.list(c.Items)
	}
}

func (w *printer) setItems(word string, items []ast.SetItem) {
	for i := range items {
		if i == 0 {
			w.str(word)
		}
		w.sep(i)
		item := &items[i]
		w.expr(item.Target, precOr)
		switch {
		case item.Value == nil:
			continue
		case item.Add:
			w.str(" += ")
		default:
			w.str(" = ")
		}
		w.expr(item.Value, precOr)
	}
}

func (w *printer) callQuery(c *ast.CallQuery) {
	if c.Optional {
		w.str("OPTIONAL ")
	}
	w.str("CALL ")
	if c.Scoped {
		w.str("(")
		if c.Star {
			w.str("*")
		}
		for i, n := range c.Imports {
			w.sep(i)
			w.variable(n.Text)
		}
		w.str(") ")
	}
	w.str("{ ")
	w.statement(c.Body)
	w.str(" }")
	b := c.Batches
	if b == nil {
		return
	}
	w.str(" IN TRANSACTIONS")
	if w.bound(" OF ", b.Rows); b.Rows != nil {
		w.str(" ROWS")
	}
	w.str([...]string{"", " ON ERROR CONTINUE", " ON ERROR BREAK"}[b.OnError])
	if b.Status.Present() {
		w.str(" REPORT STATUS")
		w.as(b.Status)
	}
}
