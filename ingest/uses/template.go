package uses

import (
	"path"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
)

// markup says where a kind of template has code, besides the places that all kinds share.
type markup struct {
	braces     bool // {expression}
	atSigns    bool // @expression and $expression, to the end of the line or the next tag
	codeLines  bool // lines with - or = after the tag
	allCode    bool
	ownScripts bool // an analyzer has read the script elements
}

func templateExtension(file string) string {
	if strings.HasSuffix(file, ".blade.php") {
		return ".blade.php"
	}
	return strings.ToLower(path.Ext(file))
}

func templateFamilies(file string) graph.LanguageSet {
	return templateExtensions[templateExtension(file)]
}

func markupOf(file string) markup {
	switch templateExtension(file) {
	case ".vue":
		return markup{ownScripts: true}
	case ".svelte":
		return markup{ownScripts: true, braces: true}
	case ".xaml":
		return markup{braces: true}
	case ".cshtml", ".razor", ".vm", ".blade.php":
		return markup{atSigns: true}
	case ".haml", ".slim", ".pug", ".jade":
		return markup{codeLines: true}
	case ".jbuilder", ".builder":
		return markup{allCode: true}
	}
	return markup{}
}

// The comments and the code of template languages. Longer openings come first.
var (
	templateComments = []delimiters{{"{{--", "--}}"}, {"{{!--", "--}}"}, {"{{!", "}}"},
		{"{{/*", "*/"}, {"{{- /*", "*/"}, {"{# ", "#}"}, {"{#-", "#}"}, {"{#\n", "#}"},
		{"{% comment", "endcomment"}, {"<%#", "%>"}, {"<%--", "--%>"}, {"<#--", "-->"}, {"@*", "*@"}}
	templateCode = []delimiters{{"{{", "}}"}, {"{%", "%}"}, {"{!!", "!!}"}, {"<%", "%>"},
		{"<?php", "?>"}, {"<?=", "?>"}, {"<#", ">"}, {"@php", "@endphp"}, {"${", "}"}, {"#{", "}"},
		{"*{", "}"}}
	angularBlocks = words(`if else for switch case let defer`)
)

// template records the names in the code of the template between two offsets.
func (r *recorder) template(from, to int, m markup) {
	src := r.src[:to]
	if m.allCode {
		r.expression(usage.InTemplate, from, to)
		return
	}
	if m.codeLines {
		r.codeLines(from, to)
	}
	// Servers expand code within HTML comments and scripts too, so those only turn elements off.
	inert, inTag := from, false
	for at := from; at < to; {
		c, next := src[at], at+1
		switch {
		case strings.IndexByte("{<$#*@", c) >= 0 && r.delimited(src, at, &next):
		case at < inert:
		case c == '{' && m.braces:
			next = closingBracket(src, at)
			r.expression(usage.InTemplate, at, next)
		case c == '@' && (at == from || !isWordByte(src[at-1])) && !inTag,
			(c == '$' || c == '@') && m.atSigns:
			next = r.directive(src, at, m)
		case c == '<':
			inert, inTag = r.element(src, at, m)
		case c == '>':
			inTag = false
		case c == '=' && inTag:
			next, inert = r.attribute(src, at, m)
		case c == ':' && inTag && m.braces: // use:tooltip
			r.name(usage.InTemplate, src[at+1:wordEnd(src, at+1)], at+1)
		}
		at = next
	}
}

// delimited reads the comment or code that starts at an offset, if any, and sets next to its end.
func (r *recorder) delimited(src string, at int, next *int) bool {
	for _, d := range templateComments {
		if strings.HasPrefix(src[at:], d.open) {
			*next = through(src, at+len(d.open), d.close)
			return true
		}
	}
	for _, d := range templateCode {
		if strings.HasPrefix(src[at:], d.open) {
			if *next = through(src, at+len(d.open), d.close); d.close == "}" {
				*next = closingBracket(src, at+1)
			}
			r.expression(usage.InTemplate, at, *next)
			return true
		}
	}
	return false
}

// closingBracket returns the offset after the bracket that closes the one at an offset.
func closingBracket(src string, at int) int {
	depth := 0
	for i := at; i < len(src); i++ {
		switch src[i] {
		case '(', '{':
			depth++
		case ')', '}':
			if depth--; depth == 0 {
				return i + 1
			}
		}
	}
	return len(src)
}

// directive reads @if (a) of Angular and Blade, @Model.A() and @code { } of Razor, and $a.b of
// Velocity.
func (r *recorder) directive(src string, at int, m markup) int {
	end := wordEnd(src, at+1)
	if !m.atSigns && !angularBlocks[src[at+1:end]] {
		return end
	}
	if word := src[at+1 : end]; word == "code" || word == "functions" || word == "" {
		if rest := strings.TrimLeft(src[end:], " \r\n"); strings.HasPrefix(rest, "{") {
			end = closingBracket(src, len(src)-len(rest))
		}
	}
	for end < len(src) && src[end] != '\n' && src[end] != '<' && src[end] != '"' {
		if end++; src[end-1] == '(' {
			end = closingBracket(src, end-1)
		}
	}
	r.expression(usage.InTemplate, at, end)
	return end
}

// element reads the start of a tag. It returns the offset before which there are no elements, and
// whether attributes follow.
func (r *recorder) element(src string, at int, m markup) (inert int, inTag bool) {
	name := src[at+1 : wordEnd(src, at+1)]
	switch {
	case strings.HasPrefix(src[at:], "<!--"):
		return through(src, at, "-->"), false
	case name == "style":
		return through(src, at, "</style"), false
	case name == "script":
		end := through(src, at, "</script")
		if !m.ownScripts {
			r.script(through(src[:end], at, ">"), end)
		}
		return end, false
	case name != "" && isUpper(name[0]):
		r.name(usage.InTemplate, name, at+1)
	}
	return at, name != ""
}

// script records the names in JavaScript that is part of a page.
func (r *recorder) script(from, to int) {
	if outer := r.families; outer&graph.FamilyJavaScript != 0 {
		r.families = graph.FamilyJavaScript
		for _, t := range lex(r.src[from:to], script) {
			if word := r.src[from+int(t.start) : from+int(t.end)]; t.kind == tokenWord &&
				!isDigit(word[0]) && !keywords[word] {
				r.name(usage.InTemplate, word, from+int(t.start))
			}
		}
		r.families = outer
	}
}

// attribute reads the value after the equals sign at an offset, if it is code. It returns where to
// go on, and the end of a value that is text.
func (r *recorder) attribute(src string, at int, m markup) (next, inert int) {
	if at+1 == len(src) || src[at+1] != '"' && src[at+1] != '\'' {
		return at + 1, at
	}
	start := at
	for start > 0 && at-start < usage.MaxName && src[start-1] > ' ' {
		start--
	}
	name, end := src[start:at], through(src, at+2, src[at+1:at+2])
	switch value := strings.Trim(src[at+1:end], `"'`); {
	case name == "":
	case strings.HasPrefix(name, "on") && r.families&graph.FamilyJavaScript != 0 && !m.braces:
		r.script(at+2, at+2+len(value))
	case strings.IndexByte("([*@:#", name[0]) >= 0, hasAnyPrefix(name, "v-", "ng-", "x-", "wire:"),
		m.braces || m.atSigns && strings.HasPrefix(value, "@"):
		if !m.braces || strings.Contains(value, "{") || isUpper(name[0]) {
			r.expression(usage.InTemplate, at+2, end)
			return end, at
		}
	case name == "data-action" || name == "onAction": // Stimulus, JavaFX
		r.expression(usage.InTemplate, at+2, end)
	}
	return at + 2, end
}

func hasAnyPrefix(s string, prefixes ...string) bool {
	for _, p := range prefixes {
		if strings.HasPrefix(s, p) {
			return true
		}
	}
	return false
}

// codeLines reads templates in which code follows a dash, an equals sign or a bracket.
func (r *recorder) codeLines(from, to int) {
	continued := false
	for at := from; at < to; {
		end := lineEnd(r.src[:to], at)
		line := strings.TrimSpace(r.src[at:end])
		head, rest, _ := strings.Cut(line, " ")
		second, _, _ := strings.Cut(rest, " ")
		code := continued || hasAnyPrefix(line, "-", "=", "!=", "~", "if ", "each ", "unless ") ||
			strings.ContainsAny(head, "=({") || strings.Contains(second, "=")
		if code && !hasAnyPrefix(line, "-#", "/") {
			r.expression(usage.InTemplate, at, end)
		}
		continued, at = code && strings.HasSuffix(line, ","), end+1
	}
}

// keywords of template languages and scripts are not worth an entry.
var keywords = words(`if else elif elsif end endif for endfor in of do and or not true false nil
	null var let const function return this new endblock endwith`)

// expression records every name between two offsets. A string counts only if it is one name.
func (r *recorder) expression(way usage.Way, from, to int) {
	const longest = 1024 // of a string
	src := r.src[:to]
	for at := from; at < to; at++ {
		switch c := src[at]; {
		case c == '"' || c == '\'':
			end := closingQuote(src[:min(at+longest, to)], at, false)
			if end > 0 && !strings.Contains(src[at:end], "{") {
				r.qualified(way, src[at+1:end-1], at+1)
				at = end - 1
			}
		case c == '#' && at+1 < to && src[at+1] == ' ' && src[max(at-1, 0)] <= ' ':
			at = lineEnd(src, at)
		case isWordByte(c) && c != '$':
			end := wordEnd(src, at)
			if word := src[at:end]; !isDigit(c) && !keywords[word] {
				r.name(position(way, src[from:at], src[end:]), word, at)
			}
			at = end - 1
		}
	}
}

// position refines the way of a name in a template by the code before and after it.
func position(way usage.Way, before, after string) usage.Way {
	before = strings.TrimRight(before, " \t\r\n")
	switch {
	case way != usage.InTemplate || strings.HasSuffix(before, "."):
		return way
	case before == "{%" || strings.HasSuffix(before, "|") && !strings.HasSuffix(before, "||"):
		return usage.AsTag
	case strings.HasPrefix(after, "("):
		return usage.AsFunction
	}
	return usage.AsVariable
}
