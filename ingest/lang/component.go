package lang

import (
	"bytes"
	"path"
	"regexp"
)

var (
	scriptBlock = regexp.MustCompile(
		`(?is)<!--.*?-->|<script((?:\s(?:"[^"]*"|'[^']*'|[^>"'])*)?)>(.*?)</script\s*>`)
	jsxAttribute  = regexp.MustCompile(`\blang\s*=\s*["']?[jt]sx`)
	dataAttribute = regexp.MustCompile(`\btype\s*=\s*["']?[\w/+]*json`)
)

// IsComponent reports whether a file is a Vue or Svelte component.
func IsComponent(file string) bool {
	ext := path.Ext(file)
	return ext == ".vue" || ext == ".svelte"
}

// ComponentScript returns a component with everything outside its script blocks blanked, so that
// offsets stay valid, and the grammar of those blocks.
func ComponentScript(src []byte) ([]byte, Grammar) {
	out, g := bytes.Repeat([]byte{' '}, len(src)), TypeScript
	for i, c := range src {
		if c == '\n' {
			out[i] = c
		}
	}
	for _, m := range scriptBlock.FindAllSubmatchIndex(src, -1) {
		if m[2] < 0 || dataAttribute.Match(src[m[2]:m[3]]) {
			continue
		}
		copy(out[m[4]:], src[m[4]:m[5]])
		if jsxAttribute.Match(src[m[2]:m[3]]) {
			g = TSX
		}
	}
	return out, g
}
