package resolve

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// source is a small module; a place in the oracle's file is written @N:text, the Nth
// occurrence of the text.
const source = `package p

import "fmt"

type T struct{ f int }

func (t *T) M() int { return t.f }

type I interface{ M() int }

func g() *T { return &T{} }

func run(h func()) {
	g().M()
	h()
	fmt.Println()
}
`

const oracle = `
{"t":"file","path":"p.go"}
{"t":"def","path":"p.go","at":"@1:T","name":"T","kind":"type","key":"gomod m m/T#"}
{"t":"def","path":"p.go","at":"@1:f int","name":"f","kind":"field","key":"gomod m m/T#f."}
{"t":"def","path":"p.go","at":"@1:M","name":"M","kind":"method","key":"gomod m m/T#M()."}
{"t":"def","path":"p.go","at":"@1:I interface","name":"I","kind":"type","key":"gomod m m/I#"}
{"t":"def","path":"p.go","at":"@2:M","name":"M","kind":"method","key":"gomod m m/I#M()."}
{"t":"def","path":"p.go","at":"@1:g()","name":"g","kind":"function","key":"gomod m m/g()."}
{"t":"def","path":"p.go","at":"@1:run","name":"run","kind":"function","key":"gomod m m/run()."}
{"t":"def","path":"p.go","at":"@1:h func","name":"h","kind":"parameter"}
{"t":"import","path":"p.go","ext":"gomod std fmt/"}
{"t":"ref","path":"p.go","at":"@1:f }","to":{"path":"p.go","at":"@1:f int"}}
{"t":"ref","path":"p.go","at":"@3:T","to":{"path":"p.go","at":"@1:T"}}
{"t":"ref","path":"p.go","at":"@4:T","to":{"path":"p.go","at":"@1:T"}}
{"t":"call","path":"p.go","at":"@2:g()","to":{"path":"p.go","at":"@1:g()"}}
{"t":"call","path":"p.go","at":"@3:M","to":{"path":"p.go","at":"@1:M"}}
{"t":"call","path":"p.go","at":"@1:h()","dyn":"function value"}
{"t":"call","path":"p.go","at":"@1:Println","ext":"gomod std fmt/Println()."}
{"t":"impl","from":{"path":"p.go","at":"@1:T"},"to":{"path":"p.go","at":"@1:I interface"}}
{"t":"impl","from":{"path":"p.go","at":"@1:M"},"to":{"path":"p.go","at":"@2:M"}}
`

// writeCase writes the module and an oracle's file, with the replacements made in both.
func writeCase(t *testing.T, edits ...string) string {
	t.Helper()
	edit := strings.NewReplacer(edits...)
	src := edit.Replace(source)
	places := regexp.MustCompile(`"@(\d+):([^"]*)"`)
	said := strings.TrimSpace(edit.Replace(oracle))
	lines := places.ReplaceAllStringFunc(said, func(m string) string {
		f := places.FindStringSubmatch(m)
		n, at := int(f[1][0]-'0'), -1
		for range n {
			next := strings.Index(src[at+1:], f[2])
			if next < 0 {
				t.Fatalf("the source has no %s", m)
			}
			at += 1 + next
		}
		return strconv.Itoa(at)
	})
	dir := filepath.Join(t.TempDir(), "case")
	for name, text := range map[string]string{"src/go.mod": "module m\n", "src/p.go": src,
		"oracle.jsonl": lines + "\n"} {
		p := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(p), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(p, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return "go=" + dir
}

// last is the last line of a run's output.
type last struct {
	Repositories []Result `json:"repositories"`
	Missed       []string `json:"missed"`
}

func runCase(t *testing.T, opts Options, arg string) (Result, []string, string) {
	t.Helper()
	var out bytes.Buffer
	opts.Out, opts.Log = &out, io.Discard
	n, err := Run(t.Context(), opts, []string{arg})
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	var l last
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &l); err != nil {
		t.Fatalf("%v in %s", err, lines[len(lines)-1])
	}
	if n != len(l.Missed) || len(l.Repositories) != 1 {
		t.Fatalf("%d bars missed, %d repositories: %s", n, len(l.Repositories), lines[len(lines)-1])
	}
	return l.Repositories[0], l.Missed, out.String()
}

// TestAllRight grades a module of which the oracle says what is true.
func TestAllRight(t *testing.T) {
	got, missed, out := runCase(t, Options{}, writeCase(t))
	want := Result{Language: "go", Repository: "case", Files: 1, Found: Score{Right: 7},
		Answers: Answers{Functions: 4, Complete: 4},
		Keys:    Score{Right: 7}, LeftOut: 1, Calls: Score{Right: 2}, External: Score{Right: 1},
		Unbound: 1, Implements: Score{Right: 2}, Imports: Score{Right: 1}, References: Score{Right: 3}}
	if got != want || len(missed) > 0 {
		t.Errorf("got  %+v, missed %v\nwant %+v\n%s", got, missed, want, out)
	}
}

// TestPlanted plants the mistake that is said to show: the receiver's type is dropped.
func TestPlanted(t *testing.T) {
	got, missed, out := runCase(t, Options{DropReceivers: true, Show: "calls"}, writeCase(t))
	if got.Calls != (Score{Right: 1, Missed: 1}) || !slices.Contains(missed, "go_call_recall") {
		t.Errorf("calls %+v, missed %v", got.Calls, missed)
	}
	for _, want := range []string{"1  calls: missed: unresolved, of a call's result",
		"p.go:14:6  g().M()", "want gomod m m/T#M()."} {
		if !strings.Contains(out, want) {
			t.Errorf("the output does not say %q:\n%s", want, out)
		}
	}
}

// TestUnknown wants no rate where the oracle knows nothing, in the table as in the last line.
func TestUnknown(t *testing.T) {
	_, missed, out := runCase(t, Options{}, writeCase(t, `,"key":"`, `,"nothing":"`))
	if strings.Contains(out, `"keys":0`) || !strings.Contains(out, "  -  ") {
		t.Errorf("the keys are unknown, but not in\n%s", out)
	}
	if !slices.Equal(missed, []string{"go_keys"}) {
		t.Errorf("missed %v: an oracle that knows no keys must miss their bar", missed)
	}
}

// TestDifferences changes what the oracle says, one thing at a time, and wants it to be noticed.
func TestDifferences(t *testing.T) {
	for _, c := range []struct {
		name, old, new string
		same           func(Result) bool
	}{
		{"another callee", `"@3:M","to":{"path":"p.go","at":"@1:M"}`,
			`"@3:M","to":{"path":"p.go","at":"@2:M"}`,
			func(r Result) bool { return r.Calls == Score{Right: 1, Wrong: 1, Missed: 1} }},
		{"callee outside", `"@3:M","to":{"path":"p.go","at":"@1:M"}`, `"@3:M","ext":"gomod std x/M()."`,
			func(r Result) bool {
				return r.Calls == Score{Right: 1, Wrong: 1} && r.External == Score{Right: 1, Missed: 1}
			}},
		{"no call", `{"t":"call","path":"p.go","at":"@2:g()","to":{"path":"p.go","at":"@1:g()"}}`,
			`{"t":"file","path":"q.go"}`,
			func(r Result) bool { return r.Calls == Score{Right: 1, Wrong: 1} }},
		{"another function outside", "fmt/Println().", "fmt/Print().",
			func(r Result) bool { return r.External == Score{Wrong: 1, Missed: 1} }},
		{"another key", "m/T#f.", "m/T#g.",
			func(r Result) bool { return r.Keys == Score{Right: 6, Wrong: 1} }},
		{"another place", `"at":"@1:run"`, `"at":"@1:port"`,
			func(r Result) bool { return r.Found == Score{Right: 6, Missed: 1} }},
		{"another reference", `"@4:T","to":{"path":"p.go","at":"@1:T"}`,
			`"@4:T","to":{"path":"p.go","at":"@1:run"}`,
			func(r Result) bool { return r.References == Score{Right: 2, Wrong: 1, Missed: 1} }},
		{"a name that the compiler does not bind", `"@4:T","to":{"path":"p.go","at":"@1:T"}`,
			`"@4:T","dyn":"not bound"`,
			func(r Result) bool { return r.References == Score{Right: 2} }},
		{"another import", "std fmt/\"", "std os/\"",
			func(r Result) bool { return r.Imports == Score{Wrong: 1, Missed: 1} }},
		{"another interface", `"from":{"path":"p.go","at":"@1:M"}`,
			`"from":{"path":"p.go","at":"@1:run"}`,
			func(r Result) bool { return r.Implements == Score{Right: 1, Wrong: 1, Missed: 1} }},
		{"a file not understood", `{"t":"file","path":"p.go"}`, `{"t":"file","path":"q.go"}`,
			func(r Result) bool {
				return r.Found == Score{} && r.Calls == Score{} && r.References == Score{}
			}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, missed, out := runCase(t, Options{}, writeCase(t, c.old, c.new))
			if !c.same(got) {
				t.Errorf("got %+v\n%s", got, out)
			}
			if got.Found.Right == 0 && len(missed) != 4 {
				t.Errorf("nothing was graded, and only %v are missed", missed)
			}
		})
	}
}

// TestConfirm counts what ingest says of the module, and what a graph says that knows less and one
// thing wrong.
func TestConfirm(t *testing.T) {
	dir := strings.TrimPrefix(writeCase(t), "go=")
	o, err := OpenOracle(dir)
	if err != nil {
		t.Fatal(err)
	}
	c, err := ClaimsOf(t.Context(), filepath.Join(dir, "src"))
	if err != nil {
		t.Fatal(err)
	}
	if got := o.Confirm(c); got != (Confirmed{Definitions: 7, Calls: 2}) {
		t.Errorf("of what ingest says %+v is confirmed", got)
	}
	other := &Claims{Vertices: []Claim{{"p.go", "run", 13, 17}, {"p.go", "g", 11, 11},
		{"p.go", "M", 9, 9}, {"p.go", "fmt", 3, 3}},
		Calls: map[[2]int]bool{{0, 1}: true, {0, 2}: true, {1, 0}: true}}
	if got := o.Confirm(other); got != (Confirmed{Definitions: 3, Calls: 1}) {
		t.Errorf("of what another graph says %+v is confirmed", got)
	}
}

// TestLackingCallers checks that a complete answer without a call that the compiler knows misses
// the bar of applications.
func TestLackingCallers(t *testing.T) {
	app := func(edits ...string) string {
		return strings.Replace(writeCase(t, edits...), "go=", "go-app=", 1)
	}
	if _, missed, out := runCase(t, Options{}, app()); len(missed) > 0 {
		t.Errorf("missed %v\n%s", missed, out)
	}
	got, missed, out := runCase(t, Options{}, app(`"dyn":"function value"`,
		`"to":{"path":"p.go","at":"@1:run"}`))
	if got.Answers != (Answers{Functions: 4, Complete: 4, Lacking: 1}) ||
		!slices.Equal(missed, []string{"go_applications_complete_is_true"}) {
		t.Errorf("%+v, missed %v\n%s", got.Answers, missed, out)
	}
	if got, _, out = runCase(t, Options{DropReceivers: true}, app()); got.Answers.Complete != 2 {
		t.Errorf("with an unresolved call of M: %+v\n%s", got.Answers, out)
	}
}
