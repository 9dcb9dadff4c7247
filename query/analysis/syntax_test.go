package analysis

import (
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

var lexed = []struct{ language, text, want string }{
	{"go", "a /* b */ `c\n//d` '\"' // e", "a|`c\n//d`|'\"'"},
	{"typescript", "`a${b + `${c}`}d` / e", "`a|${|b|+|`|${|c|}|`|}|d`|/|e"},
	{"typescript", "x = /['/]/.y; this.#z", "x|=|/['/]/|.|y|;|this|.|#z"},
	{"tsx", "<p>it's {a}</p>\nb", "<|p|>|it|'|s|{|a|}|<|/|p|>|b"},
	{"python", "a // b # c\n'''d\n'e'''", "a|/|/|b|'''d\n'e'''"},
}

func TestLexer(t *testing.T) {
	for _, c := range lexed {
		if got := strings.Join(spelling(c.text, c.language), "|"); got != c.want {
			t.Errorf("%q: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestCompareDeclarations(t *testing.T) {
	for _, c := range []struct {
		language            string
		kind                graph.VertexKind
		before, after, want string
	}{
		{"go", graph.Function, "func F(a, b int) (n int)", "func F(x int, y int) int", ""},
		{"go", graph.Function, "func F(func(a []byte), interface{})", "func F(f func([]uint8), v any)",
			""},
		{"go", graph.Function, "func F[T any](T, p.L[T])", "func F[E any](e E, l p.L[E])", ""},
		{"go", graph.Function, "func F(a int)", "func F(a ...int)", "its signature changed"},
		{"go", graph.Function, "func F(a, b int)", "func F(a int)", "its signature changed"},
		{"go", graph.Method, "func (t *T) F()", "func (x T) F()", ""},
		{"go", graph.Method, "func (t T) F()", "func (t *T) F()", "it now needs a pointer receiver"},
		{"go", graph.Variable, "F = 1", "F = 2", ""},
		{"go", graph.Constant, "F = 1", "F = 2", "its value changed"},
		{"go", graph.TypeAlias, "type F func(a int)", "type F func(int) error", "its type changed"},
		{"typescript", graph.Function, "function F(a: M<K, V>)", "function F(b: M<K, V>, c?: X, d = 1)",
			""},
		{"typescript", graph.Method, "F(a?: X)", "F(a: X)", "parameter a is now required"},
		{"typescript", graph.Field, "F: string", "F: number", "its type changed"},
		{"python", graph.Function, "def F(a)", "def F(a, *rest, b=1)", ""},
		{"python", graph.Function, "def F(a)", "def F(b)", "parameter a is now b"},
		{"java", graph.Method, "public int F(int a)", "public final int F(int b)", ""},
		{"java", graph.Method, "int F(int a)", "long F(int a)", "its result changed"},
	} {
		got := compareDeclarations(&graph.Vertex{Name: "F", Lang: c.language, Kind: c.kind},
			spelling(c.before, c.language), spelling(c.after, c.language))
		if got.reason != c.want {
			t.Errorf("%s -> %s: got %q, want %q", c.before, c.after, got.reason, c.want)
		}
	}
}

// FuzzSyntax checks that tokens are where they claim to be, and that no text breaks the rules that
// read them.
func FuzzSyntax(f *testing.F) {
	for _, c := range lexed {
		f.Add(c.text)
	}
	f.Add("func (F F[F]) F(F, F F) { F := F{F: F.F}; import { F as F } from 'F' }")
	f.Fuzz(func(t *testing.T, text string) {
		lines := strings.Split(text, "\n")
		for _, language := range []string{"go", "tsx", "python"} {
			l := newLexer(text, language)
			for token := l.next(); token.kind != 0; token = l.next() {
				first, _, _ := strings.Cut(token.text, "\n")
				if token.text == "" || !strings.HasPrefix(lines[token.line-1][token.column-1:], first) {
					t.Fatalf("%s: misplaced token %+v", language, token)
				}
			}
			for _, kind := range []graph.VertexKind{graph.Method, graph.Field, graph.TypeAlias} {
				v := &graph.Vertex{Name: "F", Lang: language, Kind: kind, Flags: graph.FlagExported,
					Path: "f", Key: "m p F."}
				compareDeclarations(v, spelling(text, language), spelling("F(a b)", language))
				g := &Graph{table: &table{ids: make([]graph.VertexID, 1)}, rev: &read.Revision{},
					vertex: []*graph.Vertex{{Kind: graph.File, Path: "f", Lang: language}}, out: [][]edge{nil}}
				g.build()
				(&finder{Graph: g, plan: &Plan{}, subject: &subject{Vertex: v, graph: g, newName: "G",
					member: kind != graph.TypeAlias}}).scanFile(g.files["f"], text)
			}
		}
	})
}
