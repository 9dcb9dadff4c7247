package ingest

import (
	"bytes"
	"io"
	"path"
	"strings"
)

// interpreters maps the program of a shebang line, without its version, to a language.
var interpreters = map[string]string{"python": "python", "pypy": "python", "uv": "python",
	"node": "javascript", "nodejs": "javascript", "bun": "typescript", "deno": "typescript",
	"ts-node": "typescript", "tsx": "typescript", "sh": "bash", "bash": "bash", "dash": "bash",
	"ruby": "ruby", "php": "php", "lua": "lua", "luajit": "lua"}

// scriptLanguage returns the language that the shebang line of a file names. For a script in a
// language that is not read it returns the reason to skip it.
func (p *Project) scriptLanguage(rel string) (language, skip string) {
	f, _, skip := p.open(rel)
	if skip != "" {
		return "", "" // the scan reports it
	}
	defer func() { _ = f.Close() }() // it is only read
	var head [128]byte
	n, _ := io.ReadFull(f, head[:]) // most files are shorter or longer
	line, _, _ := bytes.Cut(head[:n], []byte("\n"))
	command, ok := strings.CutPrefix(string(line), "#!")
	if !ok {
		return "", ""
	}
	for word := range strings.FieldsSeq(command) {
		name := strings.TrimRight(path.Base(word), "0123456789.")
		if name == "env" || word[0] == '-' || strings.Contains(word, "=") {
			continue
		}
		if language = interpreters[name]; language != "" {
			return language, ""
		}
		break
	}
	return "", SkipLanguage
}
