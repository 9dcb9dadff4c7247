package shell

import "strings"

// Statements splits a script at semicolons outside strings, quoted names and comments.
func Statements(script string) []string {
	whole, rest := split(script)
	if rest != "" {
		whole = append(whole, rest)
	}
	return whole
}

// split cuts text into whole statements, without their semicolons, and what is not finished (SH1).
func split(text string) (whole []string, rest string) {
	begin, said := 0, false // where the statement begins, whether it says anything yet
	line := false           // it is a command that ends with its line
	cut := func(end, next int) {
		if said {
			whole = append(whole, strings.TrimSpace(text[begin:end]))
		}
		begin, said, line = next, false, false
	}
	for i := 0; i < len(text); {
		c := text[i]
		switch end := skip(text, i); {
		case line && c == '\n', !line && c == ';':
			cut(i, i+1)
			i++
		case !line && end < 0: // open to the end of the text
			return whole, strings.TrimSpace(text[begin:])
		case !line && end > i:
			said = said || c != '/'
			i = end
		case c == ' ' || c == '\t' || c == '\n' || c == '\r':
			i++
		default:
			if !said && c == ':' {
				line = !takesQuery(text[i:])
			}
			said = true
			i++
		}
	}
	if line {
		cut(len(text), len(text))
	}
	if !said {
		return whole, ""
	}
	return whole, strings.TrimSpace(text[begin:])
}

// takesQuery tells whether text begins with a command that takes a query, and ends as one does.
func takesQuery(text string) bool {
	for _, verb := range []string{":explain", ":profile"} {
		if rest, ok := strings.CutPrefix(text, verb); ok && (rest == "" || !isWord(rune(rest[0]))) {
			return true
		}
	}
	return false
}

// skip returns the end of the text, name or comment that begins at i: i if none does, -1 if it has
// no end.
func skip(text string, i int) int {
	rest := text[i:]
	switch {
	case rest[0] == '\'' || rest[0] == '"' || rest[0] == '`':
		for j := 1; j < len(rest); j++ {
			if rest[j] == '\\' && rest[0] != '`' {
				j++
			} else if rest[j] == rest[0] {
				return i + j + 1
			}
		}
		return -1
	case strings.HasPrefix(rest, "//"):
		if j := strings.IndexByte(rest, '\n'); j >= 0 {
			return i + j
		}
		return len(text)
	case strings.HasPrefix(rest, "/*"):
		if j := strings.Index(rest[2:], "*/"); j >= 0 {
			return i + 2 + j + 2
		}
		return -1
	}
	return i
}
