package ingest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

// numbered repeats text n times, with # replaced by the number and @ by the next one.
func numbered(n int, text string) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(strings.NewReplacer("#", fmt.Sprint(i), "@", fmt.Sprint(i+1)).Replace(text))
	}
	return b.String()
}

// Without bounds, these lookups overflow the stack or take exponential time.
func TestCyclicCPPDeclarations(t *testing.T) {
	bases := numbered(6, "struct C# : C0, C1, C2, C3, C4, C5 { void m#(); };\n")
	namespaces := "namespace n0 {" + numbered(100, "using namespace n1;\n") + "}\n" +
		"namespace n1 {" + numbered(100, "using namespace n0;\n") + "}\n"
	for name, c := range map[string]struct{ declarations, use string }{
		"using":           {"namespace a { using b::X; }  namespace b { using a::X; }", "a::X();"},
		"using itself":    {"namespace a { using a::X; }", "a::X();"},
		"using qualifier": {"using A::B; using B::A;", "A::f(); B x;"},
		"using member":    {"struct A : B { using B::m; }; struct B : A { using A::m; };", "A a; a.m();"},
		"namespace alias": {"namespace a = b::x; namespace b = a::y;", "a::g();"},
		"alias":           {"using A = B; using B = A;", "A a; a.m(); A::B::g();"},
		"template alias": {"template <class T> using A = typename S::B<T>;\n" +
			"struct S : A<int> {};", "S s; s.m();"},
		"member type": {"typedef std::vector<V::value_type> V;", "V::value_type v; v.m();"},
		"bases":       {bases, "C0 c; c.missing();"},
		"overrides":   {bases + "struct D : C0 { void other() {} };", ""},
		"conversion":  {bases + "struct U {}; void g(U*) {} void g(int) {}", "C0* c; g(c);"},
		"directives":  {namespaces + "void n0::Missing::m() {}", "n0::missing();"},
		"long chain":  {numbered(200, "namespace n# { using n@::X; }\n"), "n0::X();"},
	} {
		t.Run(name, func(t *testing.T) {
			wantCallToTarget(t, c.declarations+"\nvoid target() {}\nvoid f() { "+c.use+" target(); }\n")
		})
	}
	t.Run("member behind a cycle", func(t *testing.T) {
		wantCallToTarget(t, bases+"struct T { void target() {} }; struct D : C0, T {};\n"+
			"void f() { D d; d.target(); }\n")
	})
}

func wantCallToTarget(t *testing.T, source string) {
	t.Helper()
	facts := extract(t, "a.cc", []byte(source))["a.cc"]
	at := slices.IndexFunc(facts.Vertices, func(v graph.Vertex) bool {
		return v.Name == "target" && v.Span.Line > 0
	})
	for _, e := range facts.Edges {
		if at >= 0 && e.Type == graph.Calls && e.DstKey == facts.Vertices[at].Key {
			return
		}
	}
	t.Error("the call to target is not resolved")
}
