package python

import (
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

const builtinModule = "builtins"

func lastPart(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

// bind returns what an expr stands for, if it is a name.
func (v *evaluator) bind(e *expr) value {
	switch e.op {
	case opName:
		x := v.global(e.mod, e.name)
		if x.ref == rNone && v.a.builtins[e.name] {
			p := builtinModule + "." + e.name
			return value{ref: rBuiltin, name: e.name, path: p, t: types{{kind: sForeign, path: p}}}
		}
		return x
	case opMember:
		return v.member(v.types(e.x), e.name)
	case opImport:
		return v.reference(e.mod, *e.imp)
	case opDef:
		if e.fn != nil {
			return value{ref: rFunc, sym: e.fn.sym, ev: lang.BySyntax, name: e.fn.name, fn: e.fn,
				t: v.function(e.fn)}
		}
		c := e.t[0].class
		return value{ref: rClass, sym: c.sym, ev: lang.BySyntax, name: c.name, class: c, t: e.t}
	}
	return value{ref: rLocal, t: v.types(e)}
}

// function returns a function as a value: what its decorators made of it.
func (v *evaluator) function(fn *function) types {
	if fn.decorated != nil {
		if t := v.types(fn.decorated); len(t) > 0 {
			return t
		}
	}
	return fn.value
}

// decorated: a decorator that gives an instance of a class of the tree takes the function's place;
// others are taken to leave it what it is.
func (v *evaluator) decorated(e *expr) types {
	t := e.fn.value
	for i := len(e.args) - 1; i >= 0; i-- {
		made := v.results(v.types(e.args[i]), []*expr{known(t)})
		if len(made) == 1 && made[0].kind == sInstance && !made[0].own {
			t = made
		}
	}
	return t
}

// global returns what a name of a module's top level stands for.
func (v *evaluator) global(m *module, name string) value {
	if v.hops >= farthest {
		return value{name: name}
	}
	v.hops++
	defer func() { v.hops-- }()
	if o := m.scope[name]; o != nil {
		return v.object(o)
	}
	if len(m.stars) > 0 {
		if x := v.starred(m, name); x.ref != rNone {
			return x
		}
	}
	if m.isPackage { // importing a module makes it a name of its package
		if sub := v.a.lookup(m, m.name+"."+name); sub != nil {
			return moduleValue(sub)
		}
	}
	return value{name: name}
}

// object returns what a definition stands for.
func (v *evaluator) object(o *object) value {
	x := value{sym: o.sym, ev: lang.BySyntax, name: o.name, object: o}
	switch o.kind {
	case isClass:
		x.ref, x.class, x.t = rClass, o.class, o.class.whole
	case isFunc:
		x.ref, x.fn, x.t = rFunc, o.fn, v.function(o.fn)
	case isVar:
		x.ref = rVar
		if x.t = v.types(o.typ); len(x.t) == 0 {
			x.t = v.types(o.value)
		}
	case isImport:
		y := v.reference(o.mod, o.imp)
		if o.next != nil && (y.ref == rNone || y.ref == rForeign && !v.a.standard(y.path)) {
			return v.object(o.next)
		}
		if o.next != nil {
			y.fallback = o.next
		}
		return y
	}
	return x
}

// standard tells whether a dotted name is of the standard library.
func (a *analyzer) standard(p string) bool {
	top, _, _ := strings.Cut(p, ".")
	return a.std[top] || top == builtinModule
}

// reference returns what an import binds.
func (v *evaluator) reference(from *module, ref importRef) value {
	m, full := v.a.find(from, ref)
	if ref.name == "" {
		if m != nil {
			return moduleValue(m)
		}
		return foreign(v.a.namespace(from, full))
	}
	if m != nil && (m != from || !from.isPackage || ref.module != "") {
		if x := v.global(m, ref.name); x.ref != rNone {
			x.ev = lang.ByImport
			return x
		}
	}
	sub := importRef{level: ref.level, module: strings.TrimPrefix(ref.module+"."+ref.name, ".")}
	if s, _ := v.a.find(from, sub); s != nil {
		return moduleValue(s)
	}
	if m != nil || ref.level > 0 { // of the tree, but made in a way that is not seen
		return value{name: ref.name}
	}
	return foreign(full + "." + ref.name)
}

func moduleValue(m *module) value {
	return value{ref: rModule, sym: m.sym, ev: lang.ByImport, name: lastPart(m.name),
		t: types{{kind: sModule, mod: m}}}
}

func foreign(p string) value {
	return value{ref: rForeign, ev: lang.ByImport, name: lastPart(p), path: p,
		t: types{{kind: sForeign, path: p}}}
}

// starred looks for a name in what a module imports with a star, nearest first.
func (v *evaluator) starred(m *module, name string) value {
	seen := map[*module]bool{m: true}
	var outside []string
	for queue := []*module{m}; len(queue) > 0; queue = queue[1:] {
		for _, star := range queue[0].stars {
			from, full := v.a.find(queue[0], star)
			switch {
			case from == nil:
				outside = append(outside, full)
			case seen[from]:
			default:
				seen[from] = true
				if !from.gives(name) {
					continue
				}
				queue = append(queue, from)
				if o := from.scope[name]; o != nil {
					if x := v.object(o); x.ref != rNone {
						x.ev = lang.ByImport
						return x
					}
				}
			}
		}
	}
	if len(outside) == 1 && !v.a.builtins[name] && outside[0] != "" && name[0] != '_' {
		return foreign(outside[0] + "." + name) // it can only come from there
	}
	return value{name: name}
}

// gives tells whether a star import takes a name from m.
func (m *module) gives(name string) bool {
	if m.public != nil {
		return m.public[name]
	}
	return !strings.HasPrefix(name, "_")
}

// member returns what name stands for on a value: that of the first shape that has it, those of the
// tree before others.
func (v *evaluator) member(t types, name string) value {
	var out, outside value
	var all types
	for _, s := range t {
		x := v.memberOf(s, name)
		all = join(all, x.t)
		switch {
		case x.ref == rForeignMember || x.ref == rNone:
			if outside.ref == rNone {
				outside = x
			}
		case out.ref == rNone:
			out = x
		}
	}
	if out.ref == rNone {
		out = outside
	}
	out.name, out.t = name, all
	return out
}

// memberOf returns a member of one shape.
func (v *evaluator) memberOf(s *shape, name string) value {
	switch s.kind {
	case sModule:
		return v.moduleMember(s.mod, name)
	case sClass, sInstance, sSuper:
		if v.a.base.DropReceivers {
			break
		}
		return v.classMember(s, name)
	case sVariable, sVariableResult, sVariableMember:
		if t := v.types(s.bound); len(t) > 0 {
			return v.member(t, name)
		}
		return value{name: name, t: s.derive(sVariableMember, name)}
	case sVariableClass:
		return v.member(v.classesOf(v.bounds(s.args[0])), name)
	case sForeign:
		if s.on != nil { // an attribute of an object from outside can hold anything
			return value{name: name, t: opaque}
		}
		if m := v.a.lookup(nil, s.path+"."+name); m != nil { // a namespace package of the tree
			return moduleValue(m)
		}
		return foreign(s.path + "." + name)
	case sForeignInstance:
		if s.path == "" {
			return value{name: name, t: opaque}
		}
		return value{ref: rForeignMember, path: s.path, name: name,
			t: types{{kind: sForeign, path: s.path + "." + name, on: s}}}
	}
	return value{name: name}
}

// bounds returns what a type variable is bound to.
func (v *evaluator) bounds(t types) types {
	if len(t) == 1 && t[0].kind == sVariable {
		return v.types(t[0].bound)
	}
	return t
}

func (v *evaluator) moduleMember(m *module, name string) value {
	if x := v.global(m, name); x.ref != rNone {
		if x.ev == lang.BySyntax {
			x.ev = lang.ByImport
		}
		return x
	}
	sub := v.a.lookup(m, m.name+"."+name)
	if sub == nil {
		sub = v.a.byChain[v.a.chainName(m)+"."+name]
	}
	if sub != nil {
		return moduleValue(sub)
	}
	return value{name: name}
}

// find returns a member of a class: one with a type before others, nearest first.
func (v *evaluator) find(c *class, name string, skip int) *member {
	var first *member
	for _, k := range v.ancestors(c)[skip:] {
		m := k.members[name]
		switch {
		case m == nil:
		case m.fn != nil || m.class != nil || m.typ != nil:
			return m
		case first == nil:
			first = m
		}
	}
	return first
}

// method returns a method of a class by its name, nil if there is none.
func (v *evaluator) method(c *class, name string) *function {
	if m := v.find(c, name, 0); m != nil {
		return m.fn
	}
	return nil
}

// send returns what a method of s gives that Python calls by itself, and whether there is one.
func (v *evaluator) send(s *shape, name string, args ...*expr) (t types, ok bool) {
	if fn := v.method(s.class, name); fn != nil {
		return v.called(fn, s, args), true
	}
	return nil, false
}

// classMember returns a member of a class, of an instance of it or of what super() gives.
func (v *evaluator) classMember(s *shape, name string) value {
	skip := 0
	if s.kind == sSuper {
		skip = 1
	}
	m := v.find(s.class, name, skip)
	if m == nil && s.kind == sClass {
		m = v.metaMember(s.class, name)
	}
	if m == nil {
		switch name {
		case "__class__":
			return value{name: name, t: v.classesOf(types{s})}
		case "__new__": // that of object, or of a class outside
			return value{name: name, t: types{{kind: sForeign, path: builtinModule + ".object.__new__"}}}
		}
		if name == "objects" {
			if t := v.manager(s.class); t != nil {
				return value{name: name, t: t}
			}
		}
		if t, ok := v.send(s, "__getattr__"); ok && s.kind != sClass {
			return value{name: name, t: t}
		}
		if base := v.foreignBase(s.class); base != "" {
			return value{ref: rForeignMember, path: base, name: name, t: opaque}
		}
		return value{name: name}
	}
	x := value{sym: m.sym, ev: lang.ByType, name: name}
	switch {
	case m.class != nil:
		x.ref, x.class, x.t = rClass, m.class, m.class.whole
	case m.fn != nil && m.fn.how == property && s.kind != sClass:
		x.ref, x.fn, x.t = rVar, m.fn, v.called(m.fn, s, nil)
	case m.fn != nil:
		x.ref, x.fn, x.t = rFunc, m.fn, v.bound(m.fn, s)
	default:
		x.ref, x.t = rVar, v.fieldType(m, s)
	}
	return x
}

// bound returns a method as taken from s.
func (v *evaluator) bound(fn *function, s *shape) types {
	if t := v.function(fn); len(t) != 1 || t[0].fn != fn {
		return t
	}
	if fn.how == staticMethod || s.kind == sClass && fn.how != classMethod {
		return fn.value
	}
	return types{{kind: sFunc, fn: fn, on: s}}
}

// fieldType returns what a field of s holds.
func (v *evaluator) fieldType(m *member, s *shape) types {
	if m.inBody && m.typ == nil && v.isEnum(m.of) {
		return m.of.one
	}
	t := v.types(m.typ)
	if len(t) == 0 {
		t = v.types(m.value)
	}
	if len(t) == 1 && t[0].kind == sInstance && m.inBody { // a descriptor
		if held, ok := v.send(t[0], "__get__"); ok {
			return held
		}
	}
	if v.mayBeDescriptor(m, t) {
		return opaque
	}
	return v.replace(t, v.callee(s))
}

func (v *evaluator) metaMember(c *class, name string) *member {
	for _, k := range v.ancestors(c) {
		if t := v.types(k.meta); k.meta != nil && len(t) == 1 && t[0].kind == sClass {
			return v.find(t[0].class, name, 0)
		}
	}
	return nil
}

var enumBases = map[string]bool{"enum.Enum": true, "enum.IntEnum": true, "enum.StrEnum": true,
	"enum.Flag": true, "enum.IntFlag": true}

func (v *evaluator) isEnum(c *class) bool {
	for _, k := range v.ancestors(c) {
		for _, f := range k.foreign {
			if enumBases[f] {
				return true
			}
		}
	}
	return false
}

// foreignBase returns the only base outside the tree that a member can come from, "" if there is
// none or several.
func (v *evaluator) foreignBase(c *class) string {
	base := ""
	for _, k := range v.ancestors(c) {
		for _, f := range k.foreign {
			if base != "" && base != f {
				return ""
			}
			base = f
		}
		if k.open && len(k.foreign) == 0 {
			return ""
		}
	}
	return base
}

// ancestors returns c and what it is derived from, in the order in which members are looked for.
func (v *evaluator) ancestors(c *class) []*class {
	if c.mro == nil {
		c.mro = []*class{c} // for who asks while the bases are looked for
		v.linkBases(c)
		c.mro = v.linearise(c)
	}
	return c.mro
}

// linkBases finds the classes that a class is derived from.
func (v *evaluator) linkBases(c *class) {
	bases := c.bases
	if len(bases) == 1 && bases[0].op == opCall && bases[0].x.name == "with_metaclass" {
		if args := bases[0].args; len(args) > 0 { // as libraries wrote it for Python 2 and 3
			c.meta, bases = args[0], args[1:]
		}
	}
	for _, b := range bases {
		e, args := b, []types(nil)
		if e.op == opIndex {
			e, args = e.x, v.eachType(e.args)
			c.parametrise(args)
		}
		t := v.types(e)
		if o := c.mod.scope[c.name]; len(t) == 1 && t[0].class == c && o != nil && o.before != nil {
			t = v.object(o.before).t // class A(A), the other one being imported
		}
		if len(t) != 1 {
			c.open = true
			continue
		}
		switch s := t[0]; s.kind {
		case sClass:
			if s.class != c {
				c.supers, c.given = append(c.supers, s.class), append(c.given, args)
			}
		case sForeign:
			if plainBases[lastPart(s.path)] {
				continue
			}
			c.foreign = append(c.foreign, s.path)
			c.open = true
			if args != nil {
				c.holds = join(c.holds, v.asType(b))
			}
		default:
			c.open = true
		}
	}
}

// linearise returns the classes whose members c has, c first: each after all that derive from it,
// left before right, as far as that is possible.
func (v *evaluator) linearise(c *class) []*class {
	var all []*class
	for _, s := range c.supers {
		all = append(all, v.ancestors(s)...)
	}
	out := []*class{c}
	for i, s := range all { // a class that comes again later stands there
		again := s == c
		for _, later := range all[i+1:] {
			again = again || later == s
		}
		if !again {
			out = append(out, s)
		}
	}
	return out
}
