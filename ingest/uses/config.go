package uses

import (
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph/usage"
)

// maxConfigBytes is the size above which a file is taken for data.
const maxConfigBytes = 256 << 10

func isConfig(file string) bool {
	base, dirs := path.Base(file), strings.Split(path.Dir(file), "/")
	if dataFiles[base] || strings.HasPrefix(base, "messages_") && path.Ext(base) == ".properties" ||
		slices.ContainsFunc(dirs, func(d string) bool { return dataDirectories[d] }) {
		return false
	}
	return configNames[base] || configExtensions[strings.ToLower(path.Ext(base))] ||
		strings.Contains(file, "META-INF/services/")
}

// config records the values that are names. Keys and the words of a sentence count only if they are
// qualified, as in "gunicorn app.wsgi:create".
func (r *recorder) config() {
	file := r.facts.Path
	plain := !toolFiles[path.Base(file)] && !strings.HasPrefix(file, ".github/")
	for at := 0; at < len(r.src); {
		rest := r.src[at:]
		lineStart := at == 0 || r.src[at-1] == '\n'
		switch {
		case rest[0] <= ' ':
			at++
		case strings.HasPrefix(rest, "<!--"):
			at = through(r.src, at, "-->")
		case strings.HasPrefix(rest, "{{"):
			r.delimited(r.src, at, &at)
		case rest[0] == '#' && !strings.HasPrefix(rest, "#{"), strings.HasPrefix(rest, "//"),
			rest[0] == ';' && lineStart:
			at = lineEnd(r.src, at)
		case rest[0] == '<': // the name of a tag
			for at++; at < len(r.src) && r.src[at] > ' ' && r.src[at] != '>'; {
				at++
			}
		default:
			at = r.scalar(at, plain)
		}
	}
}

// scalar reads the key or value that starts at an offset, and returns its end.
func (r *recorder) scalar(start int, plain bool) int {
	src, end := r.src, start
	for ; end < len(src) && strings.IndexByte("\n\"'=,[]{}<>", src[end]) < 0; end++ {
		if src[end] == ':' && (end+1 == len(src) || src[end+1] <= ' ') ||
			src[end] == '#' && end > start && src[end-1] == ' ' {
			break
		}
	}
	after := strings.TrimLeft(src[end:min(end+4, len(src))], "\"' ")
	key := hasAnyPrefix(after, ":", "=") || src[max(start-1, 0)] == '[' && (start < 2 ||
		src[start-2] == '\n')
	text := strings.TrimPrefix(src[start:end], "- ")
	single := !strings.Contains(strings.TrimSpace(text), " ")
	for at := end - len(text); at < end; at++ {
		word, _, _ := strings.Cut(src[at:end], " ")
		word = strings.TrimSpace(word)
		dotted := strings.ContainsAny(strings.Trim(word, ".:"), `.:#@\`)
		if plain && single && !key || dotted && (!key || word != strings.ToLower(word)) {
			r.qualified(usage.InConfig, word, at)
		}
		at += len(word)
	}
	if end == start || end < len(src) && src[end] != '<' && src[end] != '#' && src[end] != '{' {
		end++
	}
	return end
}
