package python

import "strings"

// container returns a built-in container of what e holds.
func (v *evaluator) container(e *expr) types {
	s := &shape{kind: sForeignInstance, path: e.name}
	if !strings.Contains(e.name, ".") {
		s.path = builtinModule + "." + e.name
	}
	switch e.name {
	case "tuple", "dict", "typing.Coroutine", "typing.ContextManager", "typing.Generator":
		for _, a := range e.args {
			s.args = append(s.args, v.types(a))
		}
	case "list", "set":
		s.args = []types{v.union(e.args)}
	}
	return types{s}
}

// mappings are the containers whose second argument is what they hold.
var mappings = wordSet(`dict Dict Mapping MutableMapping OrderedDict defaultdict DefaultDict
	WeakValueDictionary WeakKeyDictionary ChainMap MappingProxyType`)

// each returns what a loop over one of t gives.
func (v *evaluator) each(t types) types {
	var out types
	for _, s := range t {
		out = join(out, v.eachOf(s))
	}
	return out
}

func (v *evaluator) eachOf(s *shape) types {
	switch s.kind {
	case sForeignInstance:
		if s.path == tupleClass {
			var out types
			for _, a := range s.args {
				out = join(out, a)
			}
			return out
		}
		if len(s.args) > 0 {
			return s.args[0]
		}
		return opaque
	case sClass:
		if v.isEnum(s.class) {
			return s.class.one
		}
	case sInstance:
		for _, name := range []string{"__iter__", "__aiter__"} {
			if t, ok := v.send(s, name); ok {
				return v.iterated(t)
			}
		}
		if t, ok := v.send(s, "__getitem__"); ok {
			return t
		}
		return v.each(v.held(s.class))
	}
	return nil
}

// iterated returns what an iterator gives.
func (v *evaluator) iterated(t types) types {
	if len(t) == 1 && t[0].kind == sInstance {
		for _, name := range []string{"__next__", "__anext__"} {
			if next, ok := v.send(t[0], name); ok {
				return v.awaited(next)
			}
		}
		return nil
	}
	return v.each(t)
}

// held returns the containers that a class is derived from: class Names(List[Name]).
func (v *evaluator) held(c *class) types {
	for _, k := range v.ancestors(c) {
		if len(k.holds) > 0 {
			return k.holds
		}
	}
	return nil
}

// part returns the n-th of what t is unpacked into.
func (v *evaluator) part(t types, n int) types {
	var out types
	for _, s := range t {
		switch {
		case s.path == tupleClass && n < len(s.args):
			out = join(out, s.args[n])
		case s.kind == sInstance && v.isNamedTuple(s.class):
			out = join(out, v.partOf(s, n))
		default:
			out = join(out, v.eachOf(s))
		}
	}
	return out
}

func (v *evaluator) isNamedTuple(c *class) bool {
	for _, k := range v.ancestors(c) {
		for _, f := range k.foreign {
			if lastPart(f) == "NamedTuple" {
				return true
			}
		}
	}
	return false
}

// partOf returns the n-th field of a named tuple.
func (v *evaluator) partOf(s *shape, n int) types {
	for _, k := range v.ancestors(s.class) {
		for _, name := range k.order {
			m := k.members[name]
			if !m.inBody || m.typ == nil {
				continue
			}
			if n == 0 {
				return v.fieldType(m, s)
			}
			n--
		}
	}
	return nil
}

// index returns what x[i] gives.
func (v *evaluator) index(t types, e *expr) types {
	var out types
	for _, s := range t {
		switch s.kind {
		case sForeignInstance:
			switch {
			case len(s.args) == 0:
				out = join(out, opaque)
			case mappings[lastPart(s.path)] && len(s.args) > 1:
				out = join(out, s.args[1])
			case s.path == tupleClass && e.n >= 0 && int(e.n) < len(s.args):
				out = join(out, s.args[e.n])
			default:
				out = join(out, v.eachOf(s))
			}
		case sInstance:
			if t, ok := v.send(s, "__getitem__", e.args...); ok {
				out = join(out, t)
			} else if e.n >= 0 && v.isNamedTuple(s.class) {
				out = join(out, v.partOf(s, int(e.n)))
			} else {
				out = join(out, v.index(v.held(s.class), e))
			}
		case sClass: // Color["RED"], Box[int]
			if v.isEnum(s.class) {
				out = join(out, s.class.one)
			} else {
				out = join(out, types{{kind: sClass, class: s.class, args: v.eachType(e.args)}})
			}
		case sForeign: // List[int], sys.modules["x"]
			if looksLikeClass(s.path) {
				out = join(out, types{s})
			} else {
				out = join(out, opaque)
			}
		}
	}
	return out
}

// entered returns what `with x as` binds.
func (v *evaluator) entered(t types) types {
	var out types
	for _, s := range t {
		switch s.kind {
		case sInstance:
			t, ok := v.send(s, "__enter__")
			if !ok {
				t, _ = v.send(s, "__aenter__")
			}
			out = join(out, v.awaited(t))
		case sForeignInstance:
			if strings.HasSuffix(s.path, "ContextManager") && len(s.args) > 0 {
				out = join(out, s.args[0])
			} else {
				out = join(out, opaque)
			}
		}
	}
	return out
}

// awaited returns what `await x` gives; what is no coroutine stays what it is.
func (v *evaluator) awaited(t types) types {
	var out types
	for _, s := range t {
		if s.kind == sForeignInstance && len(s.args) > 0 {
			switch lastPart(s.path) {
			case "Coroutine", "Awaitable", "Future", "Task":
				out = join(out, s.args[len(s.args)-1])
				continue
			}
		}
		out = join(out, types{s})
	}
	return out
}

// sent returns what a generator is sent: Generator[Y, S, R] says it.
func (v *evaluator) sent(fn *function) types {
	if fn == nil || fn.declared == nil {
		return nil
	}
	for _, s := range v.types(fn.declared) {
		if strings.HasSuffix(s.path, "Generator") && len(s.args) > 1 {
			return s.args[1]
		}
	}
	return nil
}

// What calls of the standard library give, by the last name, in terms of their arguments.
var (
	givesFirst = wordSet(`copy deepcopy proxy wraps ensure_future create_task shield run
		run_until_complete wait_for closing aclosing replace nullcontext`)
	givesEach = wordSet(`next anext max min choice reduce`)
	givesList = wordSet(`list set tuple frozenset sorted reversed iter aiter deque chain islice
		from_iterable takewhile cycle sample`)
	givesSecondList = wordSet(`filter dropwhile filterfalse takewhile`)
	givesAnything   = wordSet(`getattr eval loads load import_module __import__ attrgetter itemgetter
		methodcaller object vars globals locals Mock MagicMock`)
	givesItself  = wordSet(`copy __enter__ __aenter__ __iter__ union intersection difference reversed`)
	givesDefault = wordSet(`get pop setdefault`)
	givesHeld    = wordSet(`pop get setdefault popleft get_nowait __getitem__ __next__ result`)
)

// foreignResult returns what a call of something outside of the tree gives.
func (v *evaluator) foreignResult(s *shape, args []*expr) types {
	if t := v.frameworkResult(s, args); t != nil {
		return t
	}
	name := lastPart(s.path)
	if s.on != nil {
		t := v.containerResult(s.on, name)
		if givesDefault[name] && len(args) > 1 {
			t = join(t, v.types(args[1]))
		}
		return t
	}
	if !v.a.standard(s.path) {
		return foreignMade(s)
	}
	var first, second types
	if len(args) > 0 && args[0].op != opKeyword && args[0].op != opStar {
		first = v.types(args[0])
	}
	if len(args) > 1 && args[1].op != opKeyword && args[1].op != opStar {
		second = v.types(args[1])
	}
	switch {
	case name == "type" && len(args) == 1:
		return v.classesOf(first)
	case name == "__new__":
		return v.instances(first)
	case name == "getattr" && len(args) > 2:
		return v.types(args[2])
	case name == "cast" && len(args) > 1:
		return v.asType(args[0])
	case name == "enumerate":
		return iterable(anInstance(tupleClass, opaque, v.each(first)))
	case name == "zip" || name == "zip_longest":
		var parts []types
		for _, a := range args {
			parts = append(parts, v.each(v.types(a)))
		}
		return iterable(anInstance(tupleClass, parts...))
	case name == "pairwise" || name == "combinations" || name == "permutations":
		return iterable(iterable(v.each(first)))
	case name == "defaultdict":
		return anInstance(s.path, opaque, v.results(first, nil))
	case name == "map":
		return iterable(v.results(first, nil))
	case name == "partial":
		return anInstance(callable, v.results(first, args[min(1, len(args)):]))
	case name == "gather":
		var parts []types
		for _, a := range args {
			parts = append(parts, v.awaited(v.types(a)))
		}
		return anInstance(tupleClass, parts...)
	case name == "ref" || name == "WeakMethod":
		return anInstance(callable, first)
	case givesAnything[name]:
		return nil
	case givesSecondList[name]:
		return iterable(v.each(second))
	case len(args) > 0 && givesFirst[name]:
		return v.awaited(first)
	case len(args) > 0 && givesEach[name]:
		return v.each(first)
	case len(args) > 0 && givesList[name]:
		return iterable(v.each(first))
	}
	return foreignMade(s)
}

// foreignMade returns what a call of something outside of the tree gives if it is a class.
func foreignMade(s *shape) types {
	if looksLikeClass(s.path) {
		return anInstance(s.path, s.args...)
	}
	return opaque
}

// anInstance returns an instance of a class outside of the tree; args is what it holds.
func anInstance(class string, args ...types) types {
	return types{{kind: sForeignInstance, path: class, args: args}}
}

const (
	tupleClass = builtinModule + ".tuple"
	callable   = "typing.Callable" // holds the result and the parameters
)

func iterable(t types) types { return anInstance(builtinModule+".list", t) }

// containerResult returns what a method of a container gives.
func (v *evaluator) containerResult(s *shape, name string) types {
	if len(s.args) == 0 {
		return opaque
	}
	held := s.args[0]
	if mappings[lastPart(s.path)] && len(s.args) > 1 {
		held = s.args[1]
		switch name {
		case "items":
			return iterable(anInstance(tupleClass, s.args...))
		case "values":
			return iterable(held)
		case "keys":
			return iterable(s.args[0])
		}
	}
	switch {
	case givesHeld[name]:
		return held
	case givesItself[name]:
		return types{s}
	}
	return opaque
}

// looksLikeClass goes by how Python code spells classes: the last part begins with a capital, or is
// a built-in class.
func looksLikeClass(p string) bool {
	last := lastPart(p)
	if strings.HasPrefix(p, builtinModule+".") && builtinClasses[last] {
		return true
	}
	return last != "" && last[0] >= 'A' && last[0] <= 'Z' && strings.ToUpper(last) != last
}

var builtinClasses = wordSet(`str bytes bytearray int float complex bool list tuple dict set
	frozenset object range slice memoryview property type super enumerate zip map filter reversed`)
