package analysis

import (
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func TestFamilies(t *testing.T) {
	for _, c := range []struct {
		a, b          string
		refer, moving bool
	}{
		{"javascript", "tsx", true, true},
		{"kotlin", "java", true, true},
		{"c", "cpp", true, true},
		{"swift", "swift", true, true},
		{"swift", "c", true, false},
		{"lua", "lua", true, true},
		{"lua", "csharp", false, false}, // both are in FamilyOther
		{"", "go", false, false},
	} {
		for _, pair := range [][2]string{{c.a, c.b}, {c.b, c.a}} {
			refer, moving := sameFamily(pair[0], pair[1]), canMove(pair[0], pair[1])
			if refer != c.refer || moving != c.moving {
				t.Errorf("%q: sameFamily %v, canMove %v; want %v, %v", pair, refer, moving, c.refer, c.moving)
			}
		}
	}
}

// Swift is in the family of C, but what precedes a name is a modifier and not its type.
func TestSwiftDeclarations(t *testing.T) {
	v := &graph.Vertex{Name: "f", Lang: "swift", Kind: graph.Function}
	got := compareDeclarations(v, spelling("func f()", v.Lang), spelling("open func f()", v.Lang))
	if got.reason != "" {
		t.Errorf("got %q, want no incompatibility", got.reason)
	}
}

func TestValidName(t *testing.T) {
	for _, c := range []struct {
		language string
		kind     graph.VertexKind
		from, to string
		want     bool
	}{
		{"go", graph.Function, "f", "len", false},
		{"go", graph.Method, "f", "len", true},
		{"go", graph.Method, "f", "func", false},
		{"go", graph.Function, "f", "a$", false},
		{"tsx", graph.Function, "f", "a$", true},
		{"tsx", graph.Function, "f", "delete", false},
		{"tsx", graph.Method, "f", "delete", true},
		{"tsx", graph.Method, "f", "constructor", false},
		{"tsx", graph.Field, "#f", "#g", true},
		{"tsx", graph.Field, "#f", "g", false},
		{"python", graph.Method, "f", "lambda", false},
		{"kotlin", graph.Function, "f", "class", false},
		{"rust", graph.Function, "f", "1a", false},
	} {
		s := &Symbol{Vertex: graph.Vertex{Name: c.from, Lang: c.language, Kind: c.kind}}
		if got := rulesOf(c.language).renames.validName(c.to, s); got != c.want {
			t.Errorf("%s %s %s to %s: got %v, want %v", c.language, c.kind, c.from, c.to, got, c.want)
		}
	}
}
