package parse

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
)

// typeNames lists the spellings of each type, the usual one first. A spelling comes before those
// that it starts with.
var typeNames = [][]string{
	{"NODE", "ANY NODE", "ANY VERTEX", "VERTEX"},
	{"RELATIONSHIP", "ANY RELATIONSHIP", "ANY EDGE", "EDGE"},
	{"MAP", "ANY MAP"}, {"PROPERTY VALUE", "ANY PROPERTY VALUE"},
	{"BOOLEAN", "BOOL"}, {"STRING", "VARCHAR"}, {"INTEGER", "INT", "SIGNED INTEGER"}, {"FLOAT"},
	{"DATE"}, {"LOCAL TIME", "TIME WITHOUT TIME ZONE", "TIME WITHOUT TIMEZONE"},
	{"ZONED TIME", "TIME WITH TIME ZONE", "TIME WITH TIMEZONE"},
	{"LOCAL DATETIME", "TIMESTAMP WITHOUT TIME ZONE", "TIMESTAMP WITHOUT TIMEZONE"},
	{"ZONED DATETIME", "TIMESTAMP WITH TIME ZONE", "TIMESTAMP WITH TIMEZONE"},
	{"DURATION"}, {"POINT"}, {"PATH"}, {"NULL"}, {"NOTHING"}, {"LIST", "ARRAY"},
}

// typeAhead reports whether "::" stands here.
func (p *parser) typeAhead() bool {
	return p.cur.kind == tokColon && p.ahead(1) == tokColon && p.tokens[p.i+1].start == p.cur.end
}

// is reads the predicate after an operand: IS [NOT] NULL, a type, NORMALIZED, or labels.
func (p *parser) is(start int, x ast.Expr) ast.Expr {
	not := p.acceptWord(kwIs) && p.acceptWord(kwNot)
	if typed := p.typeAhead(); typed || p.spells(0, "TYPED") {
		if p.advance(); typed {
			p.advance()
		}
		types := p.valueTypes()
		return &ast.IsTyped{Span: p.span(start), X: x, Not: not, Types: types}
	}
	if p.spells(0, "NORMALIZED") || p.spells(1, "NORMALIZED") {
		form := "NFC"
		if !p.spells(0, "NORMALIZED") {
			form = p.expectPhrase(normalForms...)
		}
		p.advance()
		return &ast.IsTyped{Span: p.span(start), X: x, Not: not, Form: form}
	}
	if !not && p.cur.kw != kwNull && p.labelAhead() {
		labels := p.labelsOr()
		return &ast.HasLabels{Span: p.span(start), Of: x, Labels: labels}
	}
	p.expectWord(kwNull)
	return &ast.IsNull{Span: p.span(start), X: x, Not: not}
}

var normalForms = []string{"NFC", "NFD", "NFKC", "NFKD"}

// labelAhead reports whether a condition on labels can start here.
func (p *parser) labelAhead() bool {
	return p.cur.kind == tokIdent && !p.cur.kw.reserved() ||
		slices.Contains([]tok{tokQuoted, tokBang, tokPercent, tokLParen}, p.cur.kind)
}

// valueTypes reads types joined by "|".
func (p *parser) valueTypes() []ast.ValueType {
	types := p.valueType()
	for p.cur.kind == tokBar && (!p.barStops || p.typeAt(1)) {
		p.advance()
		types = append(types, p.valueType()...)
	}
	return types
}

// typeAt reports whether the token n places on is the name of a type, and not of a function.
func (p *parser) typeAt(n int) bool {
	return p.ahead(n+1) != tokLParen && p.ahead(n+1) != tokDot && p.keywordAt(p.i+n) != kwNull &&
		slices.ContainsFunc(typeNames, func(names []string) bool {
			first, _, _ := strings.Cut(names[0], " ")
			return p.spells(n, first) && p.text[p.tokens[p.i+n].start] < 'a'
		})
}

// valueType reads one type; ANY<A | B> gives several.
func (p *parser) valueType() []ast.ValueType {
	p.enter()
	defer p.leave()
	types := []ast.ValueType{{Name: p.typeName()}}
	if name := types[0].Name; name == "LIST" || name == "ANY" && p.cur.kind == tokLt {
		saved := p.barStops
		p.barStops = false
		p.expect(tokLt)
		if types[0].Of = p.valueTypes(); name == "ANY" {
			types = types[0].Of
		}
		p.expect(tokGt)
		p.barStops = saved
	}
	for depth := p.depth; ; depth++ {
		if p.acceptPhrase("NOT NULL") != "" || p.accept(tokBang) {
			for i := range types {
				types[i].NotNull = true
			}
		}
		if depth == MaxNesting || p.acceptPhrase("LIST", "ARRAY") == "" {
			return types
		}
		types = []ast.ValueType{{Name: "LIST", Of: types}}
	}
}

func (p *parser) typeName() string {
	for _, names := range typeNames {
		if p.acceptPhrase(names...) != "" {
			return names[0]
		}
	}
	if p.acceptPhrase("ANY VALUE", "ANY") == "" {
		p.fail(p.at(), CodeSyntax, "expected a type",
			"write INTEGER, FLOAT, STRING, BOOLEAN, NODE, MAP, LIST<STRING> or the like")
	}
	return "ANY"
}

// TypeString prints a union of types.
func TypeString(types []ast.ValueType) string {
	names := make([]string, len(types))
	for i, t := range types {
		if names[i] = t.Name; t.Of != nil {
			names[i] += "<" + TypeString(t.Of) + ">"
		}
		if t.NotNull {
			names[i] += " NOT NULL"
		}
	}
	return strings.Join(names, " | ")
}
