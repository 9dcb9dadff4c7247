package main

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

const hostileText = "=a\x1b]0;b\x07\r\nc\u202e\u009b\x7f\u0085\u2028"

func TestOutputIsEscaped(t *testing.T) {
	var out bytes.Buffer
	a := &app{out: &out, err: &out}
	tab := newTable(hostileText)
	tab.add(hostileText)
	tab.addBelow(numberedSource(&queryv1.SourceText{Text: hostileText}))
	_ = a.printTable(tab)
	a.note("%s", hostileText)
	a.explain(invalid("%s", hostileText).WithRemedy("%s", hostileText))
	_ = a.printLine(hostileText)
	w, _ := newExporter("csv", true, &out)
	_ = w.write(&queryv1.ExportResponse{
		Message: &queryv1.ExportResponse_Symbol{Symbol: &queryv1.Symbol{QualifiedName: hostileText}}})
	_ = w.end()
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 10 || strings.ContainsFunc(strings.Join(lines, ""), safetext.Unsafe) ||
		!strings.Contains(lines[9], ",'=a") {
		t.Errorf("output: %q", lines)
	}
}

func TestStructuredOutputKeepsText(t *testing.T) {
	want := map[string]any{hostileText: []any{hostileText, "true", "1", "", "null", "😀\uFFFE", nil,
		true, 1.5, "a\nb", "\n", "\ta\n b"}, strings.Repeat("k", 2000): map[string]any{}}
	for format, decode := range map[string]func([]byte, any) error{formatJSON: json.Unmarshal,
		formatYAML: yaml.Unmarshal} {
		var out bytes.Buffer
		var got map[string]any
		err := (&app{out: &out, flags: globalFlags{output: format}}).printValue(want)
		if err != nil || decode(out.Bytes(), &got) != nil || !reflect.DeepEqual(got, want) ||
			safetext.Lines(out.String()) != out.String() {
			t.Errorf("%s: %v: %.300q", format, err, out.String())
		}
	}
}
