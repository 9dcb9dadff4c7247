package parse

import (
	"math"

	"github.com/codegraphdb/codegraph/query/ast"
)

// paths reads path patterns separated by commas.
func (p *parser) paths() []ast.Path {
	paths := make([]ast.Path, 0, 1)
	for {
		paths = append(paths, p.path())
		if !p.accept(tokComma) {
			return paths
		}
	}
}

// path reads a path pattern of a clause.
func (p *parser) path() ast.Path {
	var path ast.Path
	start := p.at()
	if p.variableAhead() && p.ahead(1) == tokEq {
		path.Var = p.variable()
		p.advance()
	}
	if p.shortestAhead() {
		p.shortest(&path)
	} else {
		p.selector(&path)
		p.elements(&path)
	}
	path.Span = p.span(start)
	return path
}

// shortestAhead tells whether shortestPath( or allShortestPaths( stands here.
func (p *parser) shortestAhead() bool {
	p.wants.add(wordTerm(kwShortest))
	p.wants.add(wordTerm(kwAllShortest))
	return (p.cur.kw == kwShortest || p.cur.kw == kwAllShortest) && p.ahead(1) == tokLParen
}

// shortest reads shortestPath(chain) or allShortestPaths(chain).
func (p *parser) shortest(path *ast.Path) {
	path.Search = ast.ShortestPath
	if p.cur.kw == kwAllShortest {
		path.Search = ast.AllShortestPaths
	}
	p.advance()
	p.expect(tokLParen)
	p.chain(path, false)
	if len(path.Hops) != 1 {
		p.fail(path.Start.Span.Start, CodeSyntax,
			"a shortest path has exactly two ends and one edge pattern",
			"write shortestPath((a)-[:TYPE*]->(b)), or SHORTEST 1 before a longer pattern")
	}
	p.expect(tokRParen)
}

// selector reads what may stand before a pattern: SHORTEST k [GROUPS], ANY [SHORTEST] or
// ALL [SHORTEST].
func (p *parser) selector(path *ast.Path) {
	all := p.cur.kw == kwAll
	either := all || p.cur.kw == kwAny
	if either {
		p.advance()
	}
	if !p.acceptWord(kwShortestK) {
		if either && !all {
			path.Search, path.Count = ast.ShortestK, p.pathCount()
		}
		if either {
			p.acceptPhrase("PATHS", "PATH")
		}
		return
	}
	path.Search, path.Count = ast.ShortestK, 1
	if all {
		path.Search = ast.ShortestGroups
	}
	if !either {
		path.Count = p.pathCount()
	}
	p.acceptPhrase("PATHS", "PATH")
	if !either && (p.acceptWord(kwGroups) || p.acceptPhrase("GROUP") != "") {
		path.Search = ast.ShortestGroups
	}
}

// pathCount reads how many paths are wanted; 1 if that is not written.
func (p *parser) pathCount() int {
	at := p.at()
	if p.cur.kind != tokInt {
		return 1
	}
	n := p.count("the number of paths", "")
	if n == 0 {
		p.fail(at, CodeSyntax, "the number of paths must be at least 1", "")
	}
	return n
}

// gather collects the conditions inside a path into it, until the function that it returns is
// called.
func (p *parser) gather(path *ast.Path) func() {
	outer := p.inline
	p.inline = nil
	return func() { path.Where, p.inline = p.inline, outer }
}

// both joins two conditions, of which either may be nil.
func both(a, b ast.Expr) ast.Expr {
	switch {
	case a == nil:
		return b
	case b == nil:
		return a
	}
	at := ast.Span{Start: a.Bounds().Start, End: b.Bounds().End}
	return &ast.Binary{Span: at, Op: ast.And, Left: a, Right: b}
}

// inlineWhere reads the WHERE of a vertex or edge pattern, nil if there is none.
func (p *parser) inlineWhere() ast.Expr {
	if p.cur.kw != kwWhere {
		return nil
	}
	p.countOperator()
	return p.where()
}

// count reads a whole number that fits into an int on every machine.
func (p *parser) count(what, hint string) int {
	if p.cur.kind != tokInt {
		p.wants.add(term(tokInt))
		p.unexpected()
	}
	n, err := parseInt(p.text[p.cur.start:p.cur.end], false)
	if err != nil || n > math.MaxInt32 {
		p.fail(p.at(), CodeInteger, what+" is too large", hint)
	}
	p.advance()
	return int(n)
}

// elements reads the vertices, edges and repeated paths of a path pattern.
func (p *parser) elements(path *ast.Path) {
	defer p.gather(path)()
	if !p.groupAhead() {
		path.Start = p.vertex()
	} else if r := p.group(); r.Length.Variable {
		path.Hops = append(path.Hops, p.repeated(r))
	} else {
		path.Start, path.Hops, p.inline = r.Path.Start, r.Path.Hops, r.Where
		if r.Path.Var.Present() && path.Var.Present() {
			p.fail(r.Start, CodeUnsupported, "a path cannot have two names", "use one of them")
		} else if r.Path.Var.Present() {
			path.Var = r.Path.Var
		}
		return
	}
	for {
		switch {
		case p.cur.kind == tokMinus || p.cur.kind == tokLt:
			path.Hops = append(path.Hops, p.hop())
		case p.groupAhead():
			at := p.at()
			r := p.group()
			if !r.Length.Variable {
				p.fail(at, CodeSyntax, "a parenthesized path needs a quantifier",
					"add {1,3}, + or *, or leave out the parentheses")
			}
			path.Hops = append(path.Hops, p.repeated(r))
		default:
			p.wants.add(term(tokMinus))
			p.wants.add(term(tokLt))
			return
		}
	}
}

// groupAhead tells whether a path in parentheses starts here.
func (p *parser) groupAhead() bool {
	return p.cur.kind == tokLParen &&
		(p.ahead(1) == tokLParen || p.ahead(2) == tokEq && p.ahead(3) == tokLParen)
}

// group reads a path in parentheses with its WHERE and how often it repeats.
func (p *parser) group() *ast.Repeat {
	r := &ast.Repeat{}
	start := p.at()
	p.enter()
	p.expect(tokLParen)
	at := p.at()
	if p.ahead(1) == tokEq {
		r.Path.Var = p.variable()
		p.advance()
	}
	p.elements(&r.Path)
	r.Path.Span = p.span(at)
	r.Where, r.Path.Where = both(r.Path.Where, p.where()), nil
	p.expect(tokRParen)
	p.leave()
	p.quantifierOf(&r.Length)
	r.Span = p.span(start)
	switch {
	case r.Length.Variable && r.Path.Var.Present():
		p.fail(at, CodeSyntax, "a repeated path cannot have a name", "name the whole path")
	case r.Length.Variable && len(r.Path.Hops) == 0:
		p.fail(start, CodeSyntax, "a repeated path needs an edge", "write ((a)-->(b)){1,3}")
	}
	return r
}

// repeated is the hop over a repeated path. The vertex after it may be left out.
func (p *parser) repeated(r *ast.Repeat) ast.Hop {
	hop := ast.Hop{Repeat: r}
	if p.cur.kind == tokLParen && !p.groupAhead() {
		hop.To = p.vertex()
	}
	return hop
}

// quantifierOf reads {m,n}, {n}, + or * after an edge or a path in parentheses.
func (p *parser) quantifierOf(l *ast.Length) {
	start := p.at()
	switch {
	case p.accept(tokPlus):
		*l = ast.Length{Variable: true, Min: 1, Max: ast.Unbounded}
	case p.accept(tokStar):
		*l = ast.Length{Variable: true, Min: 0, Max: ast.Unbounded}
	case p.accept(tokLBrace):
		*l = ast.Length{Variable: true, Max: ast.Unbounded}
		if p.cur.kind != tokComma {
			l.Min = p.count("the length", "leave the bound out to have no limit")
			l.Max = l.Min
		}
		if p.accept(tokComma) {
			l.Max = ast.Unbounded
			if p.cur.kind == tokInt {
				l.Max = p.count("the length", "leave the bound out to have no limit")
			}
		}
		p.expect(tokRBrace)
	default:
		return
	}
	l.Span = p.span(start)
}

// hop reads an edge and the vertex that it leads to.
func (p *parser) hop() ast.Hop {
	var hop ast.Hop
	where, quantified := p.edge(&hop.Edge)
	switch e := hop.Edge; {
	case where == nil:
	case quantified: // the condition is about one repetition
		hop = ast.Hop{Repeat: &ast.Repeat{Span: e.Span, Where: where, Length: e.Length}}
		e.Length = ast.Length{}
		anyVertex := ast.VertexPattern{Span: e.Span}
		hop.Repeat.Path = ast.Path{Span: e.Span, Start: anyVertex,
			Hops: []ast.Hop{{Edge: e, To: anyVertex}}}
	case e.Length.Variable:
		p.fail(where.Bounds().Start, CodeSyntax, "an edge with *length cannot have its own WHERE",
			"write -[r WHERE ...]->{1,3}, or all(r IN rs WHERE ...) after the pattern")
	default:
		p.inline = both(p.inline, where)
	}
	hop.To = p.vertex()
	return hop
}

// chain reads vertices joined by edges. In an expression the chain ends where arithmetic begins.
func (p *parser) chain(path *ast.Path, inExpr bool) {
	defer p.gather(path)()
	path.Start = p.vertex()
	for {
		if inExpr && !p.edgeAt(p.i) || !inExpr && p.cur.kind != tokMinus && p.cur.kind != tokLt {
			p.wants.add(term(tokMinus))
			p.wants.add(term(tokLt))
			return
		}
		at := p.at()
		if path.Hops = append(path.Hops, p.hop()); path.Hops[len(path.Hops)-1].Repeat != nil {
			p.fail(at, CodeSyntax, "a quantified edge with a WHERE cannot be used here",
				"use MATCH, SHORTEST 1 or EXISTS { }")
		}
	}
}

func (p *parser) vertex() ast.VertexPattern {
	var v ast.VertexPattern
	start := p.at()
	p.expect(tokLParen)
	if p.variableAhead() {
		v.Var = p.variable()
	}
	if p.accept(tokColon) || p.acceptPhrase("IS") != "" {
		v.Labels = p.labels()
	}
	v.Props = p.props()
	where := p.inlineWhere()
	p.inline = both(p.inline, where)
	p.expect(tokRParen)
	v.Span = p.span(start)
	return v
}

// props reads the properties of a pattern, nil if there are none.
func (p *parser) props() ast.Expr {
	switch p.cur.kind {
	case tokLBrace:
		return p.mapLiteral()
	case tokParam:
		return p.param()
	}
	p.wants.add(term(tokLBrace))
	return nil
}

// edge reads an edge pattern. It returns its WHERE, and whether a quantifier follows the arrow.
func (p *parser) edge(e *ast.EdgePattern) (where ast.Expr, quantified bool) {
	start := p.at()
	in := p.accept(tokLt)
	p.expect(tokMinus)
	if p.accept(tokLBracket) {
		p.edgeDetail(e)
		where = p.inlineWhere()
		p.expect(tokRBracket)
	}
	p.expect(tokMinus)
	out := p.accept(tokGt)
	switch {
	case out && !in:
		e.Direction = ast.Out
	case in && !out:
		e.Direction = ast.In
	}
	if at := p.at(); !e.Length.Variable {
		p.quantifierOf(&e.Length)
		quantified = e.Length.Variable
	} else if p.cur.kind == tokLBrace || p.cur.kind == tokPlus || p.cur.kind == tokStar {
		p.fail(at, CodeEdge, "the edge already has a length", "write it in or after the brackets")
	}
	e.Span = p.span(start)
	return where, quantified
}

// edgeDetail reads what stands in the brackets of an edge.
func (p *parser) edgeDetail(e *ast.EdgePattern) {
	if p.variableAhead() {
		e.Var = p.variable()
	}
	if p.accept(tokColon) || p.acceptPhrase("IS") != "" {
		e.Types = p.labels()
	}
	if p.cur.kind == tokStar {
		e.Length = p.length()
	} else {
		p.wants.add(term(tokStar))
	}
	if p.cur.kind == tokDotDot || p.cur.kind == tokInt {
		p.fail(p.at(), CodeEdge, `a length must start with "*"`, "write *1..3, *..3, *2 or *")
	}
	e.Props = p.props()
}

// length reads *, *n, *m.., *..n or *m..n.
func (p *parser) length() ast.Length {
	start := p.at()
	p.advance()
	l := ast.Length{Variable: true, Min: ast.Unbounded, Max: ast.Unbounded}
	l.Min = p.bound()
	if p.accept(tokDotDot) {
		l.Max = p.bound()
	} else {
		l.Max = l.Min
	}
	l.Span = p.span(start)
	return l
}

// bound reads one bound of a length, Unbounded if there is none.
func (p *parser) bound() int {
	switch p.cur.kind {
	case tokInt:
		return p.count("the length", "leave the bound out to have no limit")
	case tokMinus, tokFloat, tokParam, tokIdent, tokString:
		p.fail(p.at(), CodeEdge, "the bounds of a length must be whole numbers, zero or more",
			"write *1..3, *..3, *2 or *")
	}
	p.wants.add(term(tokInt))
	return ast.Unbounded
}

// closing is the index of the bracket that closes the one at token i, or -1.
func (p *parser) closing(i int) int {
	depth := 0
	for ; i < len(p.tokens); i++ {
		switch p.tokens[i].kind {
		case tokLParen, tokLBracket, tokLBrace:
			depth++
		case tokRParen, tokRBracket, tokRBrace:
			if depth--; depth == 0 {
				return i
			}
		}
	}
	return -1
}

// patternAt tells whether the parenthesis at token i starts a path pattern of at least one edge.
// What follows a vertex decides: --(, -->, -[...]-, <-- or <-[ make an edge, anything else is
// arithmetic.
func (p *parser) patternAt(i int) bool {
	if p.kindAt(i) != tokLParen {
		return false
	}
	j := i + 1
	if k := p.kindAt(j); k == tokQuoted || k == tokIdent && !p.keywordAt(j).reserved() {
		j++
	}
	switch p.kindAt(j) {
	case tokRParen, tokColon, tokLBrace, tokParam:
	default:
		if kw := p.keywordAt(j); kw != kwWhere && (kw != kwIs || p.keywordAt(j+1).reserved()) {
			return false
		}
	}
	end := p.closing(i)
	return end >= 0 && p.edgeAt(end+1)
}

// edgeAt tells whether an edge pattern, and not an operator, starts at token i.
func (p *parser) edgeAt(i int) bool {
	in := p.kindAt(i) == tokLt
	if in {
		i++
	}
	if p.kindAt(i) != tokMinus {
		return false
	}
	switch p.kindAt(i + 1) {
	case tokMinus:
		return p.kindAt(i+2) == tokLParen || p.kindAt(i+2) == tokGt
	case tokLBracket:
		end := p.closing(i + 1)
		return end >= 0 && p.kindAt(end+1) == tokMinus
	}
	return false
}
