package cpp

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

func (r *resolver) localNamed(name string) *local {
	for i := len(r.locals) - 1; i >= 0; i-- {
		if r.locals[i].name == name {
			return &r.locals[i]
		}
	}
	return nil
}

func (r *resolver) reader() *typeReader { return &typeReader{t: r.t, scope: r.scope} }

// parameters makes the parameters of a function known and refers to their types.
func (r *resolver) parameters(list int) {
	for c := range r.t.Kids(list) {
		if r.t.Kind(c) != lang.KParameterDeclaration {
			continue
		}
		r.typeNames(r.t.Child(c, lang.FType), graph.UsesType)
		if v := r.t.Child(c, lang.FValue); v != 0 {
			r.expr(v)
		}
		if n := r.t.Child(c, lang.FName); n != 0 {
			r.locals = append(r.locals, local{name: r.t.Text(n), typ: r.reader().of(c, c)})
		}
	}
}

// statement goes through a statement.
func (r *resolver) statement(i int) {
	t := r.t
	switch t.Kind(i) {
	case lang.KStatementBlock, lang.KTryStatement, lang.KDoStatement:
		r.block(i)
	case lang.KIfStatement, lang.KWhileStatement, lang.KForStatement, lang.KCatchClause,
		lang.KSwitchStatement:
		if t.Kind(i) != lang.KSwitchStatement {
			r.complexity++
		}
		r.block(i)
	case lang.KSwitchCase:
		r.complexity++
		r.block(i)
	case lang.KForInStatement:
		r.complexity++
		r.each(i)
	case lang.KVariableDeclaration, lang.KTypeAliasDeclaration:
		r.local(i)
	case lang.KExpressionStatement, lang.KReturnStatement:
		for c := range t.Kids(i) {
			r.statement(c)
		}
	case lang.KImportAlias:
		r.using(i)
	case lang.KFunctionDefinition: // a method of a type of the function
		r.typeNames(t.Child(i, lang.FType), graph.References)
		n := len(r.locals)
		r.parameters(t.Child(t.ChildOf(i, lang.KVariableDeclarator), lang.FParameters))
		if body := t.Child(i, lang.FBody); body != 0 {
			r.statement(body)
		}
		r.locals = r.locals[:n]
	case lang.KComment, lang.KNone:
	default:
		r.expr(i)
	}
}

// block goes through statements that have names of their own.
func (r *resolver) block(i int) {
	n := len(r.locals)
	for c := range r.t.Kids(i) {
		r.statement(c)
	}
	r.locals = r.locals[:n]
}

// each goes through for (T x : all).
func (r *resolver) each(i int) {
	t, n := r.t, len(r.locals)
	var element *typ
	if right := t.Child(i, lang.FRight); right != 0 {
		element = r.elementOf(r.expr(right))
	}
	for c := range t.Kids(i) {
		switch {
		case t.Field(c) == lang.FRight:
		case t.Kind(c) == lang.KVariableDeclaration:
			r.typeNames(t.Child(c, lang.FType), graph.References)
			for d := range t.Kids(c) {
				if t.Kind(d) == lang.KVariableDeclarator {
					r.declare(c, d, element)
				}
			}
		default:
			r.statement(c)
		}
	}
	r.locals = r.locals[:n]
}

// using takes the names of a namespace into a function.
func (r *resolver) using(i int) {
	for c := range r.t.Kids(i) {
		p, _ := pathOf(r.t, c)
		switch r.t.Field(c) {
		case lang.FModule:
			r.open(p)
		case lang.FValue:
			if qual, _ := cut(p); qual != "" {
				r.open(qual)
			}
			r.refer(r.outward(r.scope, p, anything), c)
		}
	}
}

// open takes the names of a namespace into the rest of the file.
func (r *resolver) open(path string) {
	if e := r.outward(r.scope, path, scopes); e != nil {
		r.usings = append(r.usings, e)
	}
}

// local goes through a declaration in a function.
func (r *resolver) local(i int) {
	t := r.t
	tn := t.Child(i, lang.FType)
	if body := t.Child(tn, lang.FBody); body != 0 {
		r.localType(tn, body)
	} else {
		r.typeNames(tn, graph.References)
	}
	for c := range t.Kids(i) {
		if t.Kind(c) != lang.KVariableDeclarator {
			continue
		}
		x := r.reader().of(i, c)
		var value *typ
		if t.Kind(i) == lang.KVariableDeclaration {
			value = r.initializer(c, x)
			r.constructed(tn, c, x)
		}
		r.declare(i, c, value)
	}
}

// localType goes through a type that a function defines: only its enumerators have names here.
func (r *resolver) localType(tn, body int) {
	t := r.t
	for c := range t.Kids(body) {
		if t.Kind(c) == lang.KEnumAssignment {
			r.locals = append(r.locals, local{name: t.FieldText(c, lang.FName), typ: intType})
		}
	}
	if t.Kind(body) != lang.KEnumBody {
		n := len(r.locals)
		r.block(body)
		r.locals = r.locals[:n]
	}
	if n := t.Child(tn, lang.FName); n != 0 {
		r.locals = append(r.locals, local{name: t.Text(n)})
	}
}

// declare makes the names of a declarator known. value is the type of what they are set to.
func (r *resolver) declare(i, c int, value *typ) {
	t := r.t
	if list := t.Child(c, lang.FPattern); list != 0 { // auto [a, b]
		n := 0
		for p := range t.Kids(list) {
			r.locals = append(r.locals, local{name: t.Text(p), typ: r.part(value, n)})
			n++
		}
		return
	}
	n := t.Child(c, lang.FName)
	if n == 0 {
		return
	}
	x := r.reader().of(i, c)
	if x.basic && x.name == "auto" {
		x = value
	}
	l := local{name: t.Text(n), typ: x}
	if t.Kind(i) == lang.KTypeAliasDeclaration {
		if v := t.Child(c, lang.FValue); v != 0 {
			x = r.reader().of(v, v)
		}
		l = local{name: l.name, is: r.follow(x).of}
	}
	r.locals = append(r.locals, l)
}

// initializer goes through the value of a declarator and returns its type.
func (r *resolver) initializer(c int, x *typ) *typ {
	t := r.t
	if v := t.Child(c, lang.FValue); v != 0 {
		if t.Kind(v) == lang.KLiteralValue {
			r.literal(v, x)
			return x
		}
		return r.expr(v)
	}
	return nil
}

// constructed adds the call of a constructor that a declaration makes.
func (r *resolver) constructed(tn, c int, x *typ) {
	list := r.t.Child(c, lang.FArguments)
	var args []*typ
	if list != 0 {
		args = r.arguments(list, nil)
	}
	if !r.f.cpp || r.t.Child(c, lang.FParameters) != 0 || r.t.Child(c, lang.FValue) != 0 {
		return
	}
	if s := r.follow(x); s.of != nil && s.of.kind == isClass && s.ptr == 0 && s.fn == nil && !x.ref {
		r.construct(s.of, tn, args)
	}
}

// typeNames refers to the types that are named at i.
func (r *resolver) typeNames(i int, how graph.EdgeType) {
	t := r.t
	switch t.Kind(i) {
	case lang.KTypeIdentifier, lang.KIdentifier, lang.KNestedTypeIdentifier, lang.KGenericType:
		r.typeName(i, how)
	case lang.KStructType, lang.KUnionType, lang.KClassDeclaration, lang.KEnumDeclaration:
		if t.Child(i, lang.FBody) == 0 {
			r.typeNames(t.Child(i, lang.FName), how)
		}
	case lang.KParameterDeclaration:
		r.typeNames(t.Child(i, lang.FType), how)
	case lang.KTypeQuery:
		if v := t.Child(i, lang.FValue); v != 0 {
			r.expr(v)
		}
	}
}

func (r *resolver) typeName(i int, how graph.EdgeType) {
	t := r.t
	path, last := pathOf(t, i)
	if l := r.localNamed(path); l == nil {
		if e := r.outward(r.scope, path, types); e != nil {
			r.out.Edge(r.from, how, r.symbol(e), lang.ByType, last)
		} else if m := r.macros.named(path, r.t.Start(i)); m != nil {
			r.out.Edge(r.from, graph.References, r.macroSymbol(m), lang.BySyntax, last)
		}
	}
	r.qualifiers(i)
	each(t, i, func(part int) {
		if t.Kind(part) == lang.KGenericType {
			for c := range t.Kids(t.Child(part, lang.FTypeArguments)) {
				if t.Kind(c) == lang.KParameterDeclaration {
					r.typeNames(c, graph.References)
				} else {
					r.expr(c)
				}
			}
		}
	})
}
