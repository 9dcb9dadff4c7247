package ecma

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// returned is a named function that a top-level function, such as a factory or a hook, returns by
// itself or in an object. Unlike other nested functions it has a symbol, since others call it.
type returned struct {
	name    string
	factory *tables.Decl // nil if the function is not of this kind
	span    tables.Place
	at      tables.Place // where it is returned
}

func (f returned) symbol() *lang.Symbol {
	if f.factory == nil {
		return nil
	}
	return lang.Child(f.factory.Value, graph.MethodDesc, f.name)
}

// returnedAt describes the function at p.
func returnedAt(p tables.Place) (f returned) {
	var scope tables.Place
	switch up := p.Up(); {
	case !tables.IsCallable(p.Kind()):
		return f
	case p.Kind() == lang.KFunctionDeclaration:
		f.span, scope = p, up
	case up.Kind() == lang.KVariableDeclarator && up.Child(lang.FName).Kind() == lang.KIdentifier:
		f.span, scope = up, up.Up().Up()
	case up.Kind() == lang.KObject && !p.Has(lang.KTokGet) && !p.Has(lang.KTokSet):
		return returnedMember(p)
	case up.Kind() == lang.KPair:
		return returnedMember(up)
	}
	if scope.Kind() != lang.KStatementBlock {
		return f
	}
	factory := factoryAt(scope.Up())
	if factory == nil {
		return f
	}
	f.name = f.span.Child(lang.FName).Text()
	if f.at = returnOf(scope, f.name); !f.at.None() {
		f.factory = factory
	}
	return f
}

// returnedMember describes a function that is written in an object literal.
func returnedMember(member tables.Place) (f returned) {
	up := member.Up().Up()
	for up.Kind() == lang.KParenthesizedExpression {
		up = up.Up()
	}
	if up.Kind() == lang.KReturnStatement {
		up = up.Up().Up()
	}
	if f.name, _ = tables.MemberName(member); isPlainName(f.name) {
		f.factory, f.span, f.at = factoryAt(up), member, member
	}
	return f
}

func isPlainName(name string) bool { return name != "" && name[0] != '[' }

// factoryAt returns the declaration of the top-level function at p, or nil.
func factoryAt(p tables.Place) *tables.Decl {
	if p.None() || !tables.IsCallable(p.Kind()) {
		return nil
	}
	name, up := p.Child(lang.FName), p.Up()
	if up.Kind() == lang.KVariableDeclarator {
		name, up = up.Child(lang.FName), up.Up().Up()
	}
	if up.Kind() == lang.KExportStatement {
		up = up.Up()
	}
	if up.Node != lang.Root || name.None() {
		return nil
	}
	d := p.Source.Module.Top.Names[name.Text()]
	if d == nil || d.Func == nil || d.Value == nil || d.Value.Foreign {
		return nil
	}
	return d
}

// returnOf returns where the last statement of a body returns a name, alone or in a literal.
func returnOf(body tables.Place, name string) tables.Place {
	t, last := body.Source.Tree, body.Last()
	if last.Kind() == lang.KFunctionDeclaration { // hoisted
		kids := body.Kids()
		last = body.To(0)
		if i := slices.IndexFunc(kids, func(p tables.Place) bool {
			return p.Kind() == lang.KReturnStatement
		}); i >= 0 {
			last = kids[i]
		}
	}
	if last.Kind() != lang.KReturnStatement {
		return body.To(0)
	}
	value := tables.Unwrap(last.First())
	candidates := []tables.Place{value}
	if k := value.Kind(); k == lang.KObject || k == lang.KArray {
		candidates = value.Kids()
	}
	for _, p := range candidates {
		if p.Kind() == lang.KPair {
			p = p.Child(lang.FValue)
		}
		if !p.None() && string(t.Bytes(p.Node)) == name {
			return p
		}
	}
	return body.To(0)
}

// returnedFunction adds the function at i and visits it, if it is one that is returned.
func (r *resolver) returnedFunction(i int) bool {
	f := returnedAt(r.at(i))
	if f.factory == nil {
		return false
	}
	def := lang.Definition{Sym: f.symbol(), Kind: graph.Function, Name: f.name, Node: f.span.Node,
		Flags: r.flags(f.factory.Name), Signature: r.header(i)}
	if r.t.ChildOf(i, lang.KTokAsync) != 0 {
		def.Flags |= graph.FlagAsync
	}
	at, outer := len(r.out.Owner.Vertices), r.complexity
	scope := r.out.Vertex(def)
	r.out.Contains(def.Sym, f.factory.Value)
	r.out.EdgeAt(r.from, graph.CallReference, def.Sym, lang.BySyntax, r.out.SiteOf(f.at.Node))
	r.visit(scope, at, i)
	r.complexity += outer - 1 // the factory's includes it
	return true
}
