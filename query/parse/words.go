package parse

import "strings"

// spells reports whether the token n places on is a word. Such words mean something in one place
// only, so they are no keywords.
func (p *parser) spells(n int, word string) bool {
	if p.ahead(n) != tokIdent {
		return false
	}
	t := p.tokens[p.i+n]
	return strings.EqualFold(p.text[t.start:t.end], word)
}

// acceptPhrase reads the first of some phrases that stands here and returns it, or "".
func (p *parser) acceptPhrase(phrases ...string) string {
	if p.cur.kind != tokIdent {
		return ""
	}
	for _, phrase := range phrases {
		n, found := 0, true
		for word := range strings.SplitSeq(phrase, " ") {
			found = found && p.spells(n, word)
			n++
		}
		if found {
			for range n {
				p.advance()
			}
			return phrase
		}
	}
	return ""
}

// expectPhrase reads one of some phrases or fails.
func (p *parser) expectPhrase(phrases ...string) string {
	phrase := p.acceptPhrase(phrases...)
	if phrase == "" {
		if p.cur.kind == tokError {
			p.unexpected()
		}
		p.fail(p.at(), CodeSyntax, "expected "+orList(phrases), "")
	}
	return phrase
}
