package parse

import "github.com/codegraphdb/codegraph/query/ast"

// Schema parses a statement that creates or drops an index or a constraint. It returns nil for a
// text that does not begin as one. The error is an *Error.
func Schema(text string) (c *ast.SchemaCommand, err error) {
	if len(text) > MaxQueryBytes || invalidUTF8(text) >= 0 {
		return nil, nil // Query reports the error
	}
	l := lex(text)
	p := parser{text: text, tokens: l.tokens, cur: l.tokens[0], lexErr: l.err}
	defer func() {
		if r := recover(); r != nil {
			e, ok := r.(*Error)
			if !ok {
				panic(r)
			}
			c, err = nil, e
		}
	}()
	return p.schema(), nil
}

func (p *parser) schema() *ast.SchemaCommand {
	p.options()
	mode := p.acceptPhrase("EXPLAIN", "PROFILE")
	c, start := &ast.SchemaCommand{}, p.at()
	if p.ahead(2) == tokEq { // CREATE index = (a) names a path
		return nil
	}
	if other := p.acceptPhrase("CREATE TEXT INDEX", "CREATE POINT INDEX", "CREATE FULLTEXT INDEX",
		"CREATE VECTOR INDEX", "CREATE LOOKUP INDEX", "CREATE BTREE INDEX"); other != "" {
		p.fail(start, CodeUnsupported, other+" is not supported", "CREATE INDEX serves = and IN")
	}
	switch p.acceptPhrase("CREATE INDEX", "CREATE RANGE INDEX", "CREATE CONSTRAINT", "DROP INDEX",
		"DROP CONSTRAINT") {
	case "":
		return nil
	case "CREATE CONSTRAINT":
		c.Constraint = true
	case "DROP CONSTRAINT":
		c.Drop, c.Constraint = true, true
	case "DROP INDEX":
		c.Drop = true
	}
	if mode != "" {
		p.fail(start, CodeUnsupported, mode+" does not apply to indexes and constraints", "")
	}
	if c.Drop {
		p.schemaName(c)
		c.Optional = p.acceptPhrase("IF EXISTS") != ""
	} else {
		p.definition(c)
	}
	p.accept(tokSemicolon)
	p.expect(tokEOF)
	return c
}

func (p *parser) schemaName(c *ast.SchemaCommand) {
	if p.spells(0, "ON") && (p.ahead(1) == tokColon || p.ahead(1) == tokLParen) {
		p.fail(p.at(), CodeSyntax, "this is the syntax of Neo4j 3",
			"write CREATE INDEX FOR (n:Label) ON (n.p), CREATE CONSTRAINT FOR (n:Label) REQUIRE n.p IS "+
				"UNIQUE, or DROP with a name")
	}
	if p.cur.kind == tokParam {
		c.NameParam = p.param().(*ast.Param).Name
		return
	}
	at := p.at()
	if c.Name = p.name().Text; c.Name == "" {
		p.fail(at, CodeSyntax, "a name cannot be empty", "")
	}
}

// definition reads what follows CREATE INDEX or CREATE CONSTRAINT.
func (p *parser) definition(c *ast.SchemaCommand) {
	unnamed := p.spells(0, "FOR") && p.ahead(1) == tokLParen || p.spells(0, "IF") && p.spells(1, "NOT")
	if !unnamed {
		p.schemaName(c)
	}
	c.Optional = p.acceptPhrase("IF NOT EXISTS") != ""
	p.expectPhrase("FOR")
	p.expect(tokLParen)
	if p.cur.kind == tokRParen {
		p.fail(p.at(), CodeUnsupported, "indexes and constraints on relationships are not supported", "")
	}
	variable := p.variable().Text
	p.expect(tokColon)
	c.Label = p.name().Text
	p.expect(tokRParen)
	if !c.Constraint {
		p.expectPhrase("ON")
		c.Properties = p.keyProperties(variable)
		return
	}
	p.expectPhrase("REQUIRE")
	c.Properties = p.keyProperties(variable)
	if p.acceptPhrase("IS UNIQUE", "IS NODE UNIQUE") != "" {
		return
	}
	if p.spells(0, "IS") {
		p.fail(p.at(), CodeUnsupported, "only uniqueness constraints are supported", "write IS UNIQUE")
	}
	p.expectPhrase("IS UNIQUE")
}

// keyProperties reads n.a or (n.a, n.b, ...).
func (p *parser) keyProperties(variable string) (names []string) {
	list := p.accept(tokLParen)
	for more := true; more; more = list && p.accept(tokComma) {
		if n := p.variable(); n.Text != variable {
			p.fail(n.Start, CodeSyntax, "expected a property of "+clip(variable), "")
		}
		p.expect(tokDot)
		names = append(names, p.name().Text)
	}
	if list {
		p.expect(tokRParen)
	}
	return names
}
