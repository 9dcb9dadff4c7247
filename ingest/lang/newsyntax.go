package lang

import (
	"bytes"
	"context"
	"regexp"
)

// respelling replaces syntax that a grammar does not know with syntax of the same length and shape
// that it does. The first group of the pattern is overwritten with fill.
type respelling struct {
	pattern *regexp.Regexp
	fill    byte
	// local restricts it to lines with errors, because it would change valid code.
	local bool
}

var (
	typeofImport = respelling{fill: '_',
		pattern: regexp.MustCompile(`\btypeof\s+import(\(\s*["'][^"'\n]*["']\s*\))`)}
	bareAmpersand = respelling{fill: '|', local: true,
		pattern: regexp.MustCompile(`(?:^|[^&])(&)(?:$|[^&=])`)}
	newOfExpression = respelling{fill: 'N', local: true, pattern: regexp.MustCompile(`\b(n)ew\(`)}
	// Without its =, a generic alias reads as a defined type.
	genericAlias = respelling{fill: ' ', local: true,
		pattern: regexp.MustCompile(`(?m)^\s*(?:type\s+)?\w+\[\w+(?:,\s*\w+)*\s+[^=\n]+\]\s*(=)`)}
	templateString = respelling{fill: 'f',
		pattern: regexp.MustCompile(`(?:^|[^\w"'\\%])[rR]?([tT])[rR]?["']`)}
	// Type parameters with defaults, as in [T = int], are left out.
	typeDefault = respelling{fill: ' ', local: true,
		pattern: regexp.MustCompile(`\b(?:def|class)\s+\w+(\[[^\n=()]*=[^\n()]*?\])\s*[(:]`)}
	aliasDefault = respelling{fill: ' ', local: true,
		pattern: regexp.MustCompile(`\btype\s+\w+(\[[^\n=\]]*=[^\n]*?\])\s*=`)}
	importPhase = respelling{fill: ' ',
		pattern: regexp.MustCompile(`\bimport\s+(defer|source)\s+(?:\*|\w+\s+from\b)`)}
	// The names that a module import brings stay unresolved.
	moduleImport = respelling{fill: ' ',
		pattern: regexp.MustCompile(`(?m)^\s*(import[ \t]+module[ \t]+[\w.]+[ \t]*;)`)}

	respellings = [grammars][]respelling{
		Go:         {newOfExpression, genericAlias},
		Python:     {templateString, typeDefault, aliasDefault},
		JavaScript: {bareAmpersand, importPhase},
		TypeScript: {typeofImport, importPhase},
		TSX:        {typeofImport, bareAmpersand, importPhase},
		Java:       {moduleImport},
	}
)

// parseRespelled parses a text with errors again with newer syntax respelled, and returns the tree
// with fewer errors. The tree refers to the original text.
func (p *Parser) parseRespelled(ctx context.Context, g Grammar, t *Tree) (*Tree, error) {
	src, before := t.src, t.Errors()
	text := bytes.Clone(src)
	for _, r := range respellings[g] {
		if !r.local {
			r.apply(text)
			continue
		}
		done := 0
		for _, n := range t.n {
			if n.kind != KError && n.flags&flagMissing == 0 || int(n.end) < done {
				continue
			}
			from := done + bytes.LastIndexByte(src[done:max(done, int(n.start))], '\n') + 1
			rest, _, _ := bytes.Cut(src[n.end:], []byte("\n"))
			done = int(n.end) + len(rest)
			r.apply(text[from:done])
		}
	}
	if bytes.Equal(text, src) {
		return t, nil
	}
	t, err := p.parseWhole(ctx, g, text)
	if err != nil {
		return nil, err
	}
	if t.Errors() >= before {
		return p.parseWhole(ctx, g, src) // the first tree did not outlive the second parse
	}
	t.SetSource(src)
	return t, nil
}

func (r respelling) apply(text []byte) {
	for _, m := range r.pattern.FindAllSubmatchIndex(text, -1) {
		for i := m[2]; i < m[3]; i++ {
			text[i] = r.fill
		}
	}
}
