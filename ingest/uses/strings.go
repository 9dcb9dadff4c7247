package uses

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph/usage"
)

// text records the names in the string at token i.
func (s *source) text(i int) {
	quoted := s.at(i)
	body := strings.TrimLeft(quoted, "\"'`")
	start := s.start(i) + len(quoted) - len(body)
	body = strings.TrimRight(body, "\"'`")
	switch {
	case body == "" || s.isDocumentation(i):
	case s.strings == lookedUpString:
		if symbolLookups[s.at(s.callee(i))] || s.inAttribute(i) {
			s.qualified(usage.InString, body, start)
		}
	case s.isTemplate(i):
		s.template(start, start+len(body), markup{})
	case s.attributes == "@" && s.inAttribute(i) && strings.ContainsAny(body, "(#"):
		s.expression(usage.InString, start, start+len(body)) // such as Spring's "@auth.owns(#id)"
	case s.strings == exportedString && !isUpper(body[0]), s.resolved[s.start(i)], s.resolved[start]:
	case !s.pattern(i, body, start) && !s.isData(i):
		s.qualified(usage.InString, body, start)
	}
}

// isTemplate reports whether a string is a template.
func (s *source) isTemplate(i int) bool {
	return strings.Contains(s.at(i), "{{") || strings.Contains(s.at(i), "{%") ||
		s.at(i-1) == ":" && s.at(i-2) == "template"
}

// isDocumentation reports whether a string is a statement of its own.
func (s *source) isDocumentation(i int) bool {
	if s.kind(i-1) == tokenWord && !s.startsLine(i) && len(s.at(i-1)) == 1 { // r"""
		i--
	}
	return s.quotedTypes && s.open(i) < 0 && s.startsLine(i) && s.at(i-1) != "\\"
}

func (s *source) inAttribute(i int) bool {
	const depth = 3
	for open, n := s.open(i), 0; open >= 0 && n < depth; open, n = s.open(open), n+1 {
		if s.at(open) == "[" && s.at(open-1) == "#" || s.at(open) == "(" && s.at(open-2) == "@" {
			return true
		}
	}
	return false
}

// isData reports whether the position of a string or symbol shows that it names no code: a key, an
// operand of a comparison, a module, a message or an attribute of a JSX element.
func (s *source) isData(i int) bool {
	open := s.open(i)
	subscript := open == i-1 && s.at(open) == "[" && s.at(i+1) == "]" &&
		s.tokens[open].start > 0 && s.endsOperand(s.start(open)-1)
	switch {
	case subscript:
		return !s.indexByName && !namespaces[s.at(open-1)] && !namespaces[s.at(open-3)]
	case s.at(open) == "{" && s.at(i+1) == ":" && s.is(i-1, "{", ","), s.at(i+1) == "=>":
		return true
	case s.at(i-1) == "=" && s.is(i-2, "=", "!"), s.is(i+1, "=", "!") && s.at(i+2) == "=":
		return true
	case s.is(i-1, "from", "case") || loaders[s.at(i-1)] || s.at(i-1) == "(" && loaders[s.at(i-2)]:
		return true
	case s.at(open-2) == "__all__" || s.at(open-3) == "__all__":
		return true
	}
	return s.regex && s.backticks && s.at(i-1) == "=" && s.kind(i-2) == tokenWord &&
		s.tokens[i-2].end+1 == s.tokens[i].start && s.kind(i-3) != tokenPunct &&
		!s.is(i-3, "const", "let", "var")
}

func (s *source) endsOperand(at int) bool {
	return isWordByte(s.src[at]) || strings.IndexByte(")]}", s.src[at]) >= 0
}

func (s *source) rubySymbol(i int) {
	first := i
	for s.at(first-1) == "," && s.kind(first-2) == tokenSymbol && i-first < 64 {
		first -= 2
	}
	declares := strings.HasPrefix(s.at(first-1), "attr_") ||
		s.is(first-1, "private", "protected", "public", "module_function", "private_class_method")
	if !declares && !s.isData(i) && !s.resolved[s.start(i)] {
		s.name(usage.InString, s.at(i), s.start(i))
	}
}

// pattern records the fixed part of a name that is put together: "on_" + x, f"on_{x}", "%s_hook".
func (s *source) pattern(i int, body string, start int) bool {
	end := 0
	for end < len(body) && isWordByte(body[end]) && body[end] != '$' {
		end++
	}
	hole := func(text string) bool {
		return strings.HasPrefix(text, "#{") || text != "" && strings.IndexByte("{$%", text[0]) >= 0
	}
	last := len(body)
	for last > 0 && isWordByte(body[last-1]) {
		last--
	}
	suffix := body[last:]
	switch {
	case strings.ContainsAny(body, " /\n"):
		return false
	case end == len(body) && s.is(i+1, "+", ".") && (s.at(i+1) == "+" || !s.quotedTypes && !s.regex),
		end > 0 && hole(body[end:]):
		s.name(usage.Pattern, body[:end]+"*", start)
	case end == len(body) && s.is(i-1, "+", "."):
		s.name(usage.Pattern, "*"+body, start)
	case hole(body) && last > 0 && len(suffix) > 1:
		if body[last-1] == '%' {
			suffix = suffix[1:]
		}
		s.name(usage.Pattern, "*"+suffix, start)
	default:
		return false
	}
	return true
}

// qualified records a text that is a name and nothing else, such as "run", "tool.cli:main" or
// "Users@show": its last part, and the types before that.
func (r *recorder) qualified(way usage.Way, text string, start int) {
	if len(text) > 2*usage.MaxName {
		return
	}
	text = strings.TrimRight(strings.TrimSuffix(text, "()"), "?!=")
	if slash := strings.LastIndexByte(text, '/'); slash >= 0 { // admin/users#show, src/app.handler
		if strings.Contains(text, "//") || !strings.ContainsAny(text[slash:], ".#:") {
			return
		}
		text, start = text[slash+1:], start+slash+1
	}
	for i := range len(text) {
		if !isWordByte(text[i]) && strings.IndexByte(`.:#@\`, text[i]) < 0 {
			return
		}
	}
	if text == "" || isDigit(text[0]) || !isWordByte(text[len(text)-1]) {
		return
	}
	if dot := strings.LastIndexByte(text, '.'); dot >= 0 && fileExtensions[text[dot+1:]] {
		return
	}
	if way == usage.InString && strings.Count(text, ".") > 1 {
		parts := strings.Split(text, ".")
		if owner := parts[len(parts)-2]; strings.ToLower(owner) == owner {
			way = usage.InPath
		}
	}
	for at := 0; at < len(text); at++ {
		end := wordEnd(text, at)
		if end > at && (end == len(text) || isUpper(text[at])) {
			r.name(way, text[at:end], start+at)
		}
		at = end
	}
}
