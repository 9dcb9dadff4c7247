package python

import "github.com/codegraphdb/codegraph/ingest/lang"

func (w *walker) children(i int) {
	for c := range w.t.Kids(i) {
		w.statement(c)
	}
}

// statement visits a statement or, where one stands, an expression.
func (w *walker) statement(i int) {
	t := w.t
	if i == 0 {
		return
	}
	switch t.Kind(i) {
	case lang.KComment, lang.KStringContent, lang.KDottedName, lang.KTokAsync:
	case lang.KGlobalStatement, lang.KNonlocalStatement:
		w.global(i)
	case lang.KFunctionDefinition:
		w.function(i, i)
	case lang.KClassDefinition:
		w.classDefinition(i, i)
	case lang.KDecoratedDefinition:
		if d := t.Child(i, lang.FDefinition); t.Kind(d) == lang.KClassDefinition {
			w.classDefinition(d, i)
		} else if d != 0 {
			w.function(d, i)
		}
	case lang.KImportStatement, lang.KImportFromStatement, lang.KFutureImportStatement:
		w.importStatement(i)
	case lang.KAssignment:
		w.assignment(i)
	case lang.KAugmentedAssignment:
		w.augmented(i)
	case lang.KBlock, lang.KExpressionStatement, lang.KElseClause,
		lang.KWithClause, lang.KDeleteStatement, lang.KError, lang.KInterpolation,
		lang.KIfClause:
		w.children(i)
	case lang.KType:
		w.annotation(i)
	default:
		w.control(i)
	}
}

// control visits what decides where a function goes on.
func (w *walker) control(i int) {
	t := w.t
	switch t.Kind(i) {
	case lang.KIfStatement:
		w.ifStatement(i)
	case lang.KTryStatement:
		w.tryStatement(i)
	case lang.KForStatement, lang.KWhileStatement:
		w.loop(i)
	case lang.KMatchStatement:
		w.match(i)
	case lang.KAsPattern:
		w.asPattern(i)
	case lang.KWithStatement:
		w.async = w.t.Bytes(i)[0] == 'a'
		w.children(i)
	case lang.KWithItem:
		w.withItem(i)
	case lang.KReturnStatement:
		w.returned(i)
	case lang.KRaiseStatement:
		w.children(i)
		w.s.Dead = true
	case lang.KAssertStatement:
		_, yes, _ := w.test(t.First(i))
		w.s.Learn(yes)
		if m := t.Last(i); m != t.First(i) {
			w.value(m)
		}
	default:
		if isJump(t, i) {
			w.jump()
			return
		}
		w.value(i)
	}
}

func isJump(t *lang.Tree, i int) bool {
	if t.Kind(i) != lang.KOther {
		return false
	}
	text := string(t.Bytes(i))
	return text == "break" || text == "continue"
}

// jump ends a way through a loop's body.
func (w *walker) jump() {
	w.s.Jump()
}

func (w *walker) returned(i int) {
	e := none
	if x := w.t.First(i); x != 0 {
		e = w.value(x)
	}
	f := w.fn()
	f.returns = append(f.returns, e)
	w.s.Dead = true
}

// global makes names of the module those of a function.
func (w *walker) global(i int) {
	if w.t.Kind(i) != lang.KGlobalStatement {
		return
	}
	if w.s.outside == nil {
		w.s.outside = map[string]bool{}
	}
	for c := range w.t.Kids(i) {
		w.s.outside[w.t.Text(c)] = true
	}
}

// ifStatement visits an if with its elif and else parts. Each part knows what the conditions before
// it left open.
func (w *walker) ifStatement(i int) {
	t := w.t
	if !w.s.Flows() {
		w.plainIf(i)
		return
	}
	b := w.s.Branch()
	var left []fact
	part := func(n int) {
		w.fn().complexity++
		w.s.Push()
		w.s.Learn(left)
		_, yes, no := w.test(t.Child(n, lang.FCondition))
		tested := w.s.Pop()
		b.Way(func() {
			w.s.Adopt(tested)
			w.s.Learn(yes)
			w.statement(t.Child(n, lang.FConsequence))
		})
		left = append(left, no...)
	}
	part(i)
	whole := false
	for c := range t.Kids(i) {
		switch t.Kind(c) {
		case lang.KElifClause:
			part(c)
		case lang.KElseClause:
			whole = true
			b.Way(func() {
				w.s.Learn(left)
				w.statement(c)
			})
		}
	}
	if !whole {
		b.Way(func() { w.s.Learn(left) })
	}
	b.Join()
}

// way begins one of several ways through a module; the function that it returns ends it.
func (w *walker) way() func() {
	old := w.maybe
	w.maybe = true
	return func() { w.maybe = old }
}

// plainIf visits an if of a module, whose names have no flow.
func (w *walker) plainIf(i int) {
	defer w.way()()
	for c := range w.t.Kids(i) {
		switch w.t.Kind(c) {
		case lang.KElifClause:
			w.plainIf(c)
		default:
			w.statement(c)
		}
	}
}

func (w *walker) tryStatement(i int) {
	t := w.t
	defer w.way()()
	b := w.s.Branch()
	body := b.Way(func() {
		w.statement(t.Child(i, lang.FBody))
		for c := range t.Kids(i) {
			if t.Kind(c) == lang.KElseClause {
				w.statement(c)
			}
		}
	})
	for c := range t.Kids(i) {
		if k := t.Kind(c); k != lang.KExceptClause && k != lang.KExceptGroupClause {
			continue
		}
		w.fn().complexity++
		b.Way(func() {
			w.s.Adopt(w.s.Interrupted(body))
			w.except(c)
		})
	}
	b.Join()
	for c := range t.Kids(i) {
		if t.Kind(c) == lang.KFinallyClause {
			dead := w.s.Dead
			w.children(c)
			w.s.Dead = w.s.Dead || dead
		}
	}
}

// except visits `except E as e`: e is an instance of E.
func (w *walker) except(i int) {
	t := w.t
	for c := range t.Kids(i) {
		if t.Kind(c) != lang.KAsPattern {
			w.statement(c)
			continue
		}
		e := w.value(t.First(c))
		if e.op == opMake {
			e = anyOf(e.args...)
		}
		if a := t.Child(c, lang.FAlias); a != 0 && e != nil {
			w.assign(a, &expr{op: opCall, x: e})
		}
	}
}

// loop visits a for or while.
func (w *walker) loop(i int) {
	t := w.t
	w.fn().complexity++
	var sets []string
	if w.s.Flows() {
		sets = w.changes(i)
	}
	w.s.Loop(sets, func() {
		if t.Kind(i) == lang.KForStatement {
			w.bindLoop(i)
		} else {
			_, yes, _ := w.test(t.Child(i, lang.FCondition))
			w.s.Learn(yes)
		}
		w.statement(t.Child(i, lang.FBody))
	})
	for c := range t.Kids(i) {
		if t.Kind(c) == lang.KElseClause {
			w.statement(c)
		}
	}
}

// changes returns the names that are set below i, in order.
func (w *walker) changes(i int) []string {
	var out []string
	t := w.t
	seen := map[string]bool{}
	t.Spend(t.Next(i) - i)
	for n := i; n < t.Next(i); n++ {
		left := 0
		switch t.Kind(n) {
		case lang.KAssignment, lang.KAugmentedAssignment, lang.KForStatement:
			left = t.Child(n, lang.FLeft)
		case lang.KNamedExpression:
			left = t.Child(n, lang.FName)
		case lang.KAsPatternTarget:
			left = t.First(n)
		}
		if left == 0 {
			continue
		}
		for _, x := range targets(t, left) {
			if name := dotted(t, x); name != "" && !seen[name] {
				seen[name] = true
				out = append(out, name)
			}
		}
	}
	return out
}

// targets lists the names and attributes that an assignment's left side sets.
func targets(t *lang.Tree, left int) []int {
	if left == 0 {
		return nil
	}
	switch t.Kind(left) {
	case lang.KIdentifier, lang.KAttribute:
		return []int{left}
	case lang.KAsPatternTarget:
		return targets(t, t.First(left))
	case lang.KPatternList, lang.KTuplePattern, lang.KListPattern, lang.KExpressionList,
		lang.KListSplatPattern, lang.KTuple, lang.KList, lang.KParenthesizedExpression:
		var out []int
		for c := range t.Kids(left) {
			out = append(out, targets(t, c)...)
		}
		return out
	}
	return nil
}

func (w *walker) asPattern(i int) {
	e := w.value(w.t.First(i))
	if a := w.t.Child(i, lang.FAlias); a != 0 {
		w.assign(a, e)
	}
}

// withItem visits value [as name]: the name is what __enter__ gives.
func (w *walker) withItem(i int) {
	v := w.t.Child(i, lang.FValue)
	if v == 0 {
		w.children(i)
		return
	}
	manager := v
	if w.t.Kind(v) == lang.KAsPattern {
		manager = w.t.First(v)
	}
	e := &expr{op: opEnter, x: w.value(manager)}
	if w.async {
		w.seeImplicit(e.x, manager, "__aenter__", "__aexit__")
	} else {
		w.seeImplicit(e.x, manager, "__enter__", "__exit__")
	}
	if a := w.t.Child(v, lang.FAlias); a != 0 {
		w.assign(a, e)
	}
}
