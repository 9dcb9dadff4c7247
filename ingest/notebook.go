package ingest

import (
	"cmp"
	"encoding/json"
	"strings"
)

// notebookCode returns the code cells of a Jupyter notebook as one Python module, or the reason to
// skip it. IPython's magics and shell commands become empty statements.
func notebookCode(data []byte) (code []byte, skip string) {
	var book struct {
		Cells []struct {
			Type   string `json:"cell_type"`
			Source any    `json:"source"` // a string or a list of lines
		} `json:"cells"`
		Metadata struct {
			Kernel struct{ Language string } `json:"kernelspec"`
			Info   struct{ Name string }     `json:"language_info"`
		} `json:"metadata"`
	}
	if json.Unmarshal(data, &book) != nil || book.Cells == nil {
		return nil, SkipNotebook
	}
	language := cmp.Or(book.Metadata.Kernel.Language, book.Metadata.Info.Name, "python")
	if !strings.HasPrefix(strings.ToLower(language), "python") {
		return nil, SkipLanguage
	}
	for _, cell := range book.Cells {
		text := strings.Join(stringsAt(cell.Source), "")
		if cell.Type != "code" || strings.HasPrefix(text, "%%") && !pythonCellMagic(text) {
			continue
		}
		for line := range strings.Lines(text) {
			code = append(code, withoutMagic(line)...)
		}
		code = append(code, '\n')
	}
	return code, ""
}

// pythonCellMagic reports whether a cell that begins with %% still holds Python.
func pythonCellMagic(cell string) bool {
	return strings.HasPrefix(cell, "%%time") || strings.HasPrefix(cell, "%%capture") ||
		strings.HasPrefix(cell, "%%prun")
}

func withoutMagic(line string) string {
	rest := strings.TrimLeft(line, " \t")
	indent := line[:len(line)-len(rest)]
	for _, timed := range []string{"%time ", "%timeit "} {
		if statement, ok := strings.CutPrefix(rest, timed); ok {
			return indent + statement
		}
	}
	if len(rest) > 1 && (rest[0] == '%' || rest[0] == '!') && rest[1] != ' ' && rest[1] != '=' {
		return indent + "pass\n"
	}
	return line
}
