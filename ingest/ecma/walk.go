package ecma

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/ecma/infer"
	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// resolver visits one file and reports what it refers to.
type resolver struct {
	a          *tables.Tables
	m          *tables.Module
	c          *infer.Checker
	src        *tables.Source
	t          *lang.Tree
	out        *lang.Facts
	from       lang.Scope
	sc         *tables.Scope   // of the module or a namespace
	types      graph.EdgeType  // what the use of a type is here
	exports    map[string]bool // names of the file that it exports, once asked for
	complexity uint32
	docs       map[*tables.Function]string // of the first overload signatures
}

func (r *resolver) at(i int) tables.Place { return r.src.At(i) }

func (r *resolver) children(i int) {
	for c := range r.t.Kids(i) {
		r.walk(c)
	}
}

// walk visits a statement or expression whose value is used.
func (r *resolver) walk(i int) {
	t := r.t
	switch k := t.Kind(i); k {
	case lang.KComment, lang.KStatementIdentifier, lang.KPropertyIdentifier, lang.KStringFragment,
		lang.KPrivatePropertyIdentifier, lang.KThis, lang.KSuper, lang.KString, lang.KNumber,
		lang.KJsxClosingElement, lang.KImportStatement, lang.KNone:
	case lang.KIdentifier, lang.KShorthandPropertyIdentifier:
		v := r.eval(i)
		r.use(v, i)
		r.noteModule(v, i)
	case lang.KMemberExpression:
		r.walk(t.Child(i, lang.FObject))
		v := r.eval(i)
		r.use(v, t.Child(i, lang.FProperty))
		r.noteMember(v, t.Child(i, lang.FProperty))
	case lang.KSubscriptExpression:
		r.children(i)
		r.noteInstance(t.Child(i, lang.FObject))
	case lang.KCallExpression:
		r.call(i)
	case lang.KNewExpression:
		r.construct(i)
	case lang.KDecorator:
		r.decorator(i)
	case lang.KVariableDeclarator:
		r.pattern(t.Child(i, lang.FName))
		r.typed(i)
		r.walk(t.Child(i, lang.FValue))
	case lang.KClassDeclaration, lang.KAbstractClassDeclaration, lang.KClass:
		r.nestedClass(i)
	case lang.KInterfaceDeclaration, lang.KTypeAliasDeclaration:
		r.useTypes(i)
	case lang.KEnumDeclaration:
	case lang.KTypeAnnotation, lang.KTypeArguments, lang.KTypeParameters:
		r.useTypes(i)
	case lang.KAsExpression, lang.KSatisfiesExpression:
		r.walk(t.First(i))
		if typ := t.Last(i); typ != t.First(i) {
			r.useTypes(typ)
		}
	case lang.KPair:
		r.computed(t.Child(i, lang.FKey))
		r.walk(t.Child(i, lang.FValue))
	case lang.KJsxOpeningElement, lang.KJsxSelfClosingElement:
		r.jsx(i)
	case lang.KForInStatement:
		r.complexity++
		if left := t.Child(i, lang.FLeft); t.Child(i, lang.FKind) != 0 {
			r.pattern(left)
		} else {
			r.walk(left)
		}
		r.walk(t.Child(i, lang.FRight))
		r.walk(t.Child(i, lang.FBody))
	case lang.KCatchClause:
		r.complexity++
		r.pattern(t.Child(i, lang.FParameter))
		r.walk(t.Child(i, lang.FBody))
	default:
		if tables.IsCallable(k) || tables.IsSignature(k) {
			if !r.returnedFunction(i) {
				r.function(i)
			}
			return
		}
		r.count(i, k)
		r.children(i)
	}
}

// count adds what a node says of the complexity of its function.
func (r *resolver) count(i int, k lang.Kind) {
	switch k {
	case lang.KIfStatement, lang.KWhileStatement, lang.KDoStatement, lang.KSwitchCase,
		lang.KForStatement, lang.KTernaryExpression:
		r.complexity++
	case lang.KBinaryExpression:
		switch infer.Operator(r.at(i)) {
		case "&&", "||", "??":
			r.complexity++
		}
	}
}

// eval evaluates an expression, with what it may take to do so.
func (r *resolver) eval(i int) infer.Value {
	r.c.NewQuestion()
	return r.c.Eval(r.at(i))
}

// use reports a reference to what v stands for.
func (r *resolver) use(v infer.Value, at int) {
	if v.Symbol == nil || v.Symbol == r.from.Sym || v.Symbol.Foreign {
		return
	}
	switch v.Ref {
	case infer.RefFunc:
		r.out.Edge(r.from, graph.CallReference, v.Symbol, v.Evidence, at)
	case infer.RefVar, infer.RefClass:
		r.out.Edge(r.from, graph.References, v.Symbol, v.Evidence, at)
	}
}

// call reports a call and visits its parts.
func (r *resolver) call(i int) {
	t := r.t
	fn, args := t.Child(i, lang.FFunction), t.Child(i, lang.FArguments)
	if ta := t.ChildOf(i, lang.KTypeArguments); ta != 0 {
		r.useTypes(ta)
	}
	if tables.RequireOf(t, i) != "" {
		return
	}
	r.eval(i) // first the call, then what depends on it
	if t.Kind(fn) == lang.KSuper {
		r.superCall(fn)
	} else {
		r.callee(fn)
	}
	if args != 0 {
		r.children(args)
		r.wrapped(fn, t.First(args))
		r.noteArguments(fn, args)
	}
}

// callee reports what is called at fn, through parentheses and assertions.
func (r *resolver) callee(fn int) {
	t := r.t
	for x := fn; ; x = t.Last(x) { // operators before the callee: see Operand
		if k := t.Kind(x); k == lang.KBinaryExpression {
			r.walk(t.Child(x, lang.FLeft))
		} else if k != lang.KUnaryExpression && k != lang.KAwaitExpression {
			break
		}
	}
	x := tables.Unwrap(tables.Operand(r.at(fn))).Node
	switch t.Kind(x) {
	case lang.KIdentifier:
		r.report(r.eval(x), x)
	case lang.KMemberExpression:
		r.walk(t.Child(x, lang.FObject))
		r.report(r.eval(x), t.Child(x, lang.FProperty))
	case lang.KSubscriptExpression:
		r.walk(x)
		r.report(r.eval(x), t.Child(x, lang.FIndex))
	case lang.KCallExpression:
		r.walk(x)
		r.reportValue(r.eval(x), x)
	default:
		r.walk(x)
	}
}

func (r *resolver) decorator(i int) {
	x := r.t.First(i)
	if r.t.Kind(x) == lang.KCallExpression {
		r.walk(x)
		return
	}
	r.callee(x)
}

// superCall reports super(...): the constructor of the base.
func (r *resolver) superCall(at int) {
	self := r.c.This(r.at(at)).Type
	if self == nil || self.Class == nil {
		return
	}
	for _, b := range r.c.Bases(infer.Instance(self.Class)) {
		if b = r.c.Force(b); b == nil || b.Kind != infer.KindObject {
			continue
		}
		if m, _, _ := r.c.FindMember(b, tables.ConstructorName, 0); m != nil && m.Symbol != nil {
			r.out.Edge(r.from, graph.Calls, m.Symbol, lang.ByType, at)
			return
		}
	}
}

// report adds the edge of a call of v.
func (r *resolver) report(v infer.Value, at int) {
	if (v.Ref == infer.RefLocal || v.Ref == infer.RefNone) && r.reportValue(v, at) {
		return
	}
	switch v.Ref {
	case infer.RefFunc, infer.RefVar:
		r.out.Edge(r.from, graph.Calls, v.Symbol, v.Evidence, at)
	case infer.RefClass: // without new
		r.out.Edge(r.from, graph.References, v.Symbol, v.Evidence, at)
	case infer.RefOutside:
		r.outsideCall(v, at)
	case infer.RefOutsideOf:
		r.memberCall(v, at)
	case infer.RefLocal:
		r.localCall(v, at)
	case infer.RefModule, infer.RefSeveral:
		r.severalCall(v, at)
	case infer.RefNone:
		if v.Type == nil && v.Label != "" {
			r.out.Unresolved(r.from, v.Label, lang.NoEvidence, at)
		}
	}
}

// reportValue adds the edge of a call of a function that something without a symbol holds, if it is
// known which.
func (r *resolver) reportValue(v infer.Value, at int) bool {
	t := r.c.Force(v.Type)
	if t == nil || t.Kind != infer.KindFunc {
		return false
	}
	sym := t.Func.Symbol
	if sym == nil && len(t.Func.Signatures) > 0 {
		sym = returnedAt(t.Func.Signatures[0]).symbol()
	}
	r.out.Edge(r.from, graph.Calls, sym, lang.ByType, at)
	return sym != nil
}

// localCall reports a call of a parameter or local variable.
func (r *resolver) localCall(v infer.Value, at int) {
	switch t := r.c.Force(v.Type); {
	case t != nil && t.Kind == infer.KindFunc && tables.IsCallable(t.Func.Signatures[0].Kind()):
		// It belongs to this one.
	case t != nil && t.Kind == infer.KindOutside:
		r.outsideCall(infer.OutsideValue(t.From, t.Name), at)
	default:
		r.out.Unresolved(r.from, v.Label, lang.ByDynamic, at)
	}
}

// outsideCall reports a call of something of a module outside of the tree.
func (r *resolver) outsideCall(v infer.Value, at int) {
	if r.unknownModule(v, at) {
		return
	}
	name, ev := v.Type.Name, lang.ByImport
	if name == "" {
		name, ev = "default", lang.ByGuess
	}
	key := tables.ForeignKey(v.Type.From, name, graph.MethodDesc)
	r.out.Edge(r.from, graph.Calls, r.out.Foreign(key), ev, at)
}

// memberCall reports a call of a method of a class outside of the tree, which may inherit it.
func (r *resolver) memberCall(v infer.Value, at int) {
	name := v.Type.Name
	owner := name[:max(infer.LastDot(name), 0)]
	if !tables.StartsUpper(owner[infer.LastDot(owner)+1:]) || !r.a.External(v.Type.From) {
		r.out.Unresolved(r.from, v.Label, lang.NoEvidence, at)
		return
	}
	key := tables.ForeignKey(v.Type.From, name, graph.MethodDesc)
	r.out.Edge(r.from, graph.Calls, r.out.Foreign(key), lang.ByGuess, at)
}

// construct reports new X(...).
func (r *resolver) construct(i int) {
	t := r.t
	fn := t.Child(i, lang.FConstructor)
	if ta := t.ChildOf(i, lang.KTypeArguments); ta != 0 {
		r.useTypes(ta)
	}
	r.eval(i)
	x := tables.Unwrap(r.at(fn)).Node
	at := x
	if t.Kind(x) == lang.KMemberExpression {
		r.walk(t.Child(x, lang.FObject))
		at = t.Child(x, lang.FProperty)
	} else if t.Kind(x) != lang.KIdentifier {
		r.walk(x)
	}
	r.made(r.eval(x), at)
	if args := t.Child(i, lang.FArguments); args != 0 {
		r.children(args)
	}
}

// made reports what new v() makes.
func (r *resolver) made(v infer.Value, at int) {
	ev := v.Evidence
	if ev.Confidence == 0 {
		ev = lang.ByType
	}
	k := infer.ClassOf(r.c.Force(v.Type))
	switch {
	case k != nil && k.Class.Symbol != nil:
		r.out.Edge(r.from, graph.Instantiates, k.Class.Symbol, ev, at)
		m, _, _ := r.c.FindMember(infer.Instance(k.Class), tables.ConstructorName, 0)
		if m != nil && m.Symbol != nil && !m.Symbol.Foreign {
			r.out.Edge(r.from, graph.Calls, m.Symbol, ev, at)
		}
	case k != nil: // of a function
	case v.Ref == infer.RefOutside && r.unknownModule(v, at):
	case v.Ref == infer.RefOutside:
		name := v.Type.Name
		if name == "" {
			name = "default"
		}
		key := tables.ForeignKey(v.Type.From, name, graph.TypeDesc)
		r.out.Edge(r.from, graph.Instantiates, r.out.Foreign(key), lang.ByImport, at)
	case (v.Ref == infer.RefFunc || v.Ref == infer.RefVar) && v.Symbol != nil: // it makes an instance
		r.out.Edge(r.from, graph.Calls, v.Symbol, ev, at)
	case v.Ref == infer.RefNone && v.Label != "", v.Ref == infer.RefLocal:
		r.out.Unresolved(r.from, v.Label, lang.NoEvidence, at)
	}
}

// function visits a function inside of a definition: what it does belongs to that.
func (r *resolver) function(i int) {
	t := r.t
	r.computed(t.Child(i, lang.FName))
	r.signature(i)
	r.walk(t.Child(i, lang.FBody))
}

// signature visits parameters and result type.
func (r *resolver) signature(i int) {
	t := r.t
	if tp := t.ChildOf(i, lang.KTypeParameters); tp != 0 {
		r.useTypes(tp)
	}
	r.pattern(t.Child(i, lang.FParameter))
	if ps := t.Child(i, lang.FParameters); ps != 0 {
		for p := range t.Kids(ps) {
			r.parameter(p)
		}
	}
	if rt := t.Child(i, lang.FReturnType); rt != 0 {
		r.useTypes(rt)
	}
}

func (r *resolver) parameter(p int) {
	t := r.t
	if k := t.Kind(p); k != lang.KRequiredParameter && k != lang.KOptionalParameter {
		r.pattern(p)
		return
	}
	for d := range t.Kids(p) {
		if t.Kind(d) == lang.KDecorator {
			r.walk(d)
		}
	}
	r.typed(p)
	r.pattern(t.Child(p, lang.FPattern))
	r.walk(t.Child(p, lang.FValue))
}

// typed visits the annotation of a name.
func (r *resolver) typed(i int) {
	if typ := r.t.Child(i, lang.FType); typ != 0 {
		r.useTypes(typ)
	}
}

// computed visits the expression of a computed name.
func (r *resolver) computed(n int) {
	if n != 0 && r.t.Kind(n) == lang.KComputedPropertyName {
		r.children(n)
	}
}

// pattern visits what a pattern takes out of an object, and its default values.
func (r *resolver) pattern(p int) {
	t := r.t
	switch t.Kind(p) {
	case lang.KObjectPattern:
		for c := range t.Kids(p) {
			r.taken(c)
		}
	case lang.KArrayPattern, lang.KRestPattern:
		for c := range t.Kids(p) {
			r.pattern(c)
		}
	case lang.KAssignmentPattern:
		r.pattern(t.Child(p, lang.FLeft))
		r.walk(t.Child(p, lang.FRight))
	}
}

// taken visits one part of an object pattern.
func (r *resolver) taken(i int) {
	t := r.t
	switch t.Kind(i) {
	case lang.KShorthandPropertyIdentifierPattern:
		r.c.NewQuestion()
		v := r.c.Bound(r.at(i))
		r.use(v, i)
		r.noteMember(v, i)
	case lang.KObjectAssignmentPattern:
		r.taken(t.Child(i, lang.FLeft))
		r.walk(t.Child(i, lang.FRight))
	case lang.KPairPattern:
		r.computed(t.Child(i, lang.FKey))
		v := t.Child(i, lang.FValue)
		if t.Kind(v) == lang.KIdentifier {
			r.c.NewQuestion()
			bound := r.c.Bound(r.at(v))
			r.use(bound, t.Child(i, lang.FKey))
			r.noteMember(bound, t.Child(i, lang.FKey))
		}
		r.pattern(v)
	}
}

// nestedClass visits a class inside of a function. It has no vertex.
func (r *resolver) nestedClass(i int) {
	t := r.t
	for c := range t.Kids(i) {
		switch t.Kind(c) {
		case lang.KClassHeritage:
			r.heritage(c, true)
		case lang.KDecorator:
			r.walk(c)
		case lang.KClassBody:
			for m := range t.Kids(c) {
				r.nestedMember(m)
			}
		}
	}
}

func (r *resolver) nestedMember(m int) {
	t := r.t
	switch t.Kind(m) {
	case lang.KPublicFieldDefinition, lang.KFieldDefinition:
		r.computed(t.Child(m, lang.FName))
		r.typed(m)
		r.walk(t.Child(m, lang.FValue))
	default:
		r.walk(m)
	}
}

// useTypes reports the types named below node i.
func (r *resolver) useTypes(i int) {
	t := r.t
	switch t.Kind(i) {
	case lang.KTypeIdentifier, lang.KNestedTypeIdentifier:
		r.useType(i)
		return
	case lang.KTypeQuery:
		r.walk(t.First(i))
		return
	}
	for c := range t.Kids(i) {
		r.useTypes(c)
	}
}

func (r *resolver) useType(at int) {
	r.c.NewQuestion()
	th := r.c.TypeName(r.at(at))
	switch {
	case th.Decl != nil && th.Decl.Module != nil && th.Decl.Module != r.a.Lib:
		sym := th.Decl.Type
		if sym == nil {
			sym = th.Decl.Space
		}
		if sym != nil && sym != r.from.Sym {
			r.out.Edge(r.from, r.types, sym, r.found(th.Decl.Module), at)
		}
	case th.From != "" && th.From != tables.LibModule && th.Name != "":
		r.outsideEdge(r.types, th.From, tables.ForeignKey(th.From, th.Name, graph.TypeDesc), at)
	}
}

// found tells how something of a module was found: in the file itself or through an import.
func (r *resolver) found(m *tables.Module) lang.Evidence {
	if m == r.m {
		return lang.BySyntax
	}
	return lang.ByImport
}

// jsx reports the component that an element names. The runtime calls it, not this code.
func (r *resolver) jsx(i int) {
	t := r.t
	n := t.Child(i, lang.FName)
	for c := range t.Kids(i) {
		switch {
		case c == n && (t.Kind(n) == lang.KMemberExpression || tables.StartsUpper(string(t.Bytes(n)))):
			r.walk(n)
			r.rendered(n)
		case c != n:
			r.children(c)
		}
	}
}
