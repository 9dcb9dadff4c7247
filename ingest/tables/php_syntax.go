package tables

import (
	"bytes"
	"regexp"
)

var (
	phpSetVisibility = regexp.MustCompile(
		`\b((?:public|protected)\s+)?((?:public|protected|private)\(set\))`)
	phpHooks = regexp.MustCompile(
		`\b(?:public|protected|private)\s[^;{}()$]*\$\w+(?:\s*=[^;{}()]*?)?\s*(\{)\s*&?[gs]et\b`)
	phpHookCall = regexp.MustCompile(`(\w+)\s*\(`)
)

// olderPHP returns src, at the same length, without the syntax of PHP 8.4 that makes the grammar
// lose the rest of a class: asymmetric visibility and property hooks. A hook that calls something
// leaves a syntax error behind, so that the file is reported as partial.
func olderPHP(src []byte) []byte {
	out := bytes.Clone(src)
	if bytes.Contains(src, []byte("(set)")) {
		for _, m := range phpSetVisibility.FindAllSubmatchIndex(src, -1) {
			if blankOut(out[m[4]:m[5]]); m[2] < 0 {
				copy(out[m[4]:], "public")
			}
		}
	}
	done := 0
	for _, m := range phpHooks.FindAllSubmatchIndex(out, -1) {
		if m[2] < done {
			continue
		}
		n := blockLength(src[m[2]:])
		if n == 0 {
			break
		}
		hooks, end := out[m[2]:m[2]+n], ";"
		for _, call := range phpHookCall.FindAllSubmatch(hooks, -1) {
			if string(call[1]) != "set" {
				end = "=;"
			}
		}
		blankOut(hooks)
		copy(hooks[n-len(end):], end)
		done = m[2] + n
	}
	return out
}

// blockLength returns the length of the block that text begins with, 0 if it does not end.
func blockLength(text []byte) int {
	depth := 0
	for i, c := range text {
		switch c {
		case '{':
			depth++
		case '}':
			if depth--; depth == 0 {
				return i + 1
			}
		}
	}
	return 0
}

func blankOut(text []byte) {
	for i, c := range text {
		if c != '\n' {
			text[i] = ' '
		}
	}
}
