package check

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// Options say what is known beside the text.
type Options struct {
	// Procedures finds a procedure by its name. Without it, calls are not judged.
	Procedures func(name string) (*Procedure, bool)
	// Params tells whether a parameter is given. Without it, all are taken to be.
	Params func(name string) bool
}

// Procedure is the signature of a procedure.
type Procedure struct {
	Name    string
	In, Out []Field
	Least   int // how many of In must be given; the others come last
	// OnRequest is how many of the last columns are returned only if YIELD names them.
	OnRequest int
}

// DefaultOut returns the columns of a call that names none.
func (p *Procedure) DefaultOut() []Field { return p.Out[:len(p.Out)-p.OnRequest] }

// Field is an argument or a column of a procedure.
type Field struct {
	Name string
	Type Type
}

// Info is what is known of a query that passed.
type Info struct {
	Columns []string // what RETURN, or a procedure that is called alone, gives; else empty
	Writes  bool
	Batches bool // it has CALL { } IN TRANSACTIONS
}

// Query judges a parsed query. The error is a *parse.Error.
func Query(s *ast.Statement, o Options) (info *Info, err error) {
	c := &checker{text: s.Text, options: &o, dropped: map[string]bool{}}
	defer func() {
		if r := recover(); r != nil {
			e, ok := r.(*parse.Error)
			if !ok {
				panic(r)
			}
			info, err = nil, e
		}
	}()
	var columns []string
	for _, col := range c.statement(s, empty) {
		columns = append(columns, col.Name)
	}
	if c.batches != nil && (c.plainWrites || len(s.Parts) > 1) {
		c.fail(c.batches.Span, parse.CodeUnsupported,
			"a query with IN TRANSACTIONS cannot have a UNION or write elsewhere",
			"move the other writes into a CALL { } IN TRANSACTIONS or another query")
	}
	return &Info{Columns: columns, Writes: c.writes || c.batches != nil, Batches: c.batches != nil},
		nil
}

// empty is the scope at the start of a part that sees nothing.
func empty(*ast.Part) *scope { return newScope(nil) }

// statement judges parts joined by UNION and returns their columns. at gives the scope that a part
// starts with.
func (c *checker) statement(s *ast.Statement, at func(*ast.Part) *scope) []Field {
	var first []Field
	for i := range s.Parts {
		var columns []Field
		c.within(at(&s.Parts[i]), func() { columns = c.part(&s.Parts[i]) })
		if i == 0 {
			first = columns
			continue
		}
		if !slices.EqualFunc(first, columns, func(a, b Field) bool { return a.Name == b.Name }) {
			c.fail(s.Parts[i].Span, CodeColumns, "the parts of a UNION have different columns",
				"give the columns equal names with AS")
		}
		for j := range first {
			first[j].Type = first[j].Type.or(columns[j].Type)
		}
	}
	return first
}

// part judges the clauses of one part and returns its columns.
func (c *checker) part(p *ast.Part) []Field {
	for _, clause := range p.Clauses {
		switch clause := clause.(type) {
		case *ast.Return:
			return c.projection(&clause.Projection, nil, true)
		case *ast.Call:
			if columns := c.call(clause, len(p.Clauses) == 1); len(p.Clauses) == 1 {
				return columns
			}
		default:
			c.clause(clause)
		}
	}
	return nil
}

func (c *checker) clause(clause ast.Clause) {
	switch clause := clause.(type) {
	case *ast.Match:
		c.match(clause.Paths)
		c.where(clause.Where)
	case *ast.Unwind:
		c.unwind(clause)
	case *ast.CallQuery:
		c.callQuery(clause)
	case *ast.With:
		c.projection(&clause.Projection, clause.Where, false)
	case *ast.Finish:
	default:
		c.writes, c.plainWrites = true, true
		c.write(clause)
	}
}

func (c *checker) unwind(u *ast.Unwind) {
	t := c.expr(u.List)
	of := unknown
	if t.Is == List {
		of = a(t.Of)
	}
	c.declare(u.As, of)
}

// where judges a condition; it may be nil.
func (c *checker) where(e ast.Expr) {
	if e != nil {
		c.need(e, Boolean, "a condition")
	}
}

// need judges an expression whose value must be of one of the kinds.
func (c *checker) need(e ast.Expr, kinds Kinds, what string) Type {
	t := c.expr(e)
	if t.Is&kinds == 0 {
		c.fail(e.Bounds(), CodeArgument, what+" must be "+kinds.String()+", not "+t.Is.String(), "")
	}
	return t
}
