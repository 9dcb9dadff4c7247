package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/internal/render"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

const (
	formatTable = "table"
	formatJSON  = "json"
	formatYAML  = "yaml"
)

func checkOutput(format string) error {
	switch format {
	case formatTable, formatJSON, formatYAML:
		return nil
	}
	return invalid("unknown output format %q", format).WithRemedy("use table, json or yaml")
}

// table is rows of text in aligned columns.
type table struct {
	headers []string
	rows    [][]string
	right   map[int]bool // columns of numbers
	below   []string     // by row: lines that follow it, outside the columns
}

func newTable(headers ...string) *table { return &table{headers: headers, right: map[int]bool{}} }

// numbers aligns columns to the right.
func (t *table) numbers(columns ...int) *table {
	for _, c := range columns {
		t.right[c] = true
	}
	return t
}

func (t *table) add(cells ...any) {
	row := make([]string, len(cells))
	for i, c := range cells {
		row[i] = oneLine(fmt.Sprint(c))
	}
	t.rows, t.below = append(t.rows, row), append(t.below, "")
}

// addBelow adds lines under the last row.
func (t *table) addBelow(text string) { t.below[len(t.below)-1] += safetext.Lines(text) }

// oneLine keeps a cell on its line.
func oneLine(s string) string {
	if s == "" {
		return "-"
	}
	return safetext.Line(s)
}

// text renders the table; nothing follows the last row.
func (t *table) text(headers bool) string {
	lines := t.rows
	if headers {
		lines = append([][]string{texts(t.headers, safetext.Line)}, t.rows...)
	}
	var width []int
	for _, line := range lines {
		for i, c := range line {
			if i == len(width) {
				width = append(width, 0)
			}
			width[i] = max(width[i], utf8.RuneCountInString(c))
		}
	}
	var b strings.Builder
	for n, line := range lines {
		var l strings.Builder
		for i, c := range line {
			if i > 0 {
				l.WriteString("  ")
			}
			pad := strings.Repeat(" ", width[i]-utf8.RuneCountInString(c))
			if t.right[i] {
				l.WriteString(pad + c)
			} else {
				l.WriteString(c + pad)
			}
		}
		b.WriteString(strings.TrimRight(l.String(), " "))
		b.WriteByte('\n')
		if row := n - (len(lines) - len(t.rows)); row >= 0 && row < len(t.below) {
			b.WriteString(t.below[row])
		}
	}
	return b.String()
}

// printTable writes a table to stdout; one without rows is nothing at all.
func (a *app) printTable(t *table) error {
	if len(t.rows) == 0 {
		return nil
	}
	_, err := io.WriteString(a.out, t.text(!a.flags.noHeaders))
	return err
}

// print writes an answer in the format asked for: the message, or the table made of it.
func (a *app) print(m proto.Message, t func() *table) error {
	if a.flags.output == formatTable {
		return a.printTable(t())
	}
	return a.printValue(render.Message{Proto: m})
}

// printValue writes a value as JSON or YAML.
func (a *app) printValue(v any) error {
	raw, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if a.flags.output == formatYAML {
		raw, err = toYAML(raw)
	} else {
		var b bytes.Buffer
		err = json.Indent(&b, raw, "", "  ")
		b.WriteByte('\n')
		raw = safetext.JSON(b.Bytes())
	}
	if err != nil {
		return err
	}
	_, err = a.out.Write(raw)
	return err
}

// printLine writes a value as one line of JSON, for answers that go on.
func (a *app) printLine(v any) error {
	raw, err := json.Marshal(v)
	if err == nil {
		_, err = a.out.Write(append(safetext.JSON(raw), '\n'))
	}
	return err
}

// note writes a status line to stderr.
func (a *app) note(format string, args ...any) {
	fmt.Fprintln(a.err, "# "+safetext.Line(fmt.Sprintf(format, args...)))
}
