package syntax

import (
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// outline writes what a tree declares and calls: names with their kind, in order.
func outline(f *File) string {
	var out []string
	t := f.Tree
	for i := lang.Root; i < t.Len(); i++ {
		switch t.Kind(i) {
		case lang.KVariableDeclarator:
			if n := t.Child(i, lang.FName); n != 0 {
				out = append(out, declared(t, i)+t.Text(n))
			}
		case lang.KStructType, lang.KUnionType, lang.KClassDeclaration, lang.KEnumDeclaration:
			if t.Child(i, lang.FBody) != 0 {
				out = append(out, "type "+t.FieldText(i, lang.FName))
			}
		case lang.KInternalModule:
			out = append(out, "namespace "+t.FieldText(i, lang.FName))
		case lang.KEnumAssignment:
			out = append(out, "member "+t.FieldText(i, lang.FName))
		case lang.KCallExpression:
			fn := t.Child(i, lang.FFunction)
			out = append(out, "call "+t.Text(t.NameOf(fn)))
		case lang.KError:
			out = append(out, "error")
		}
	}
	return strings.Join(out, ", ")
}

func declared(t *lang.Tree, i int) string {
	if t.Child(i, lang.FParameters) != 0 {
		return "func "
	}
	return ""
}

// TestOutline reads declarations as they are found in real code.
func TestOutline(t *testing.T) {
	for _, c := range []struct{ name, src, want string }{
		{"plain", "static int f(void) { return g(1); }", "func f, call g"},
		{"old style", "int ZEXPORT deflateInit_(strm, level)\n    z_streamp strm;\n    int level;\n" +
			"{\n    return g(strm);\n}\nint after;", "func deflateInit_, strm, level, call g, after"},
		{"macro before the type", "LUA_API void lua_settop (lua_State *L, int idx) { x(); }",
			"func lua_settop, call x"},
		{"name in parentheses", "LUA_API lua_Integer (lua_tointeger) (lua_State *L);",
			"func lua_tointeger"},
		{"macro around parameters", "ZEXTERN int ZEXPORT inflate OF((z_streamp strm, int flush));",
			"func inflate"},
		{"macro with arguments", "PyAPI_FUNC(int) PyErr_Check(void);", "func PyErr_Check"},
		{"macro behind", "void Foo(int a) EXCLUSIVE_LOCKS_REQUIRED(mu_);", "func Foo"},
		{"attribute", "static __attribute__((noinline)) int __init setup(char *s) { return 0; }",
			"func setup"},
		{"pointer to a function", "int (*handler)(int, char *) = 0; typedef void (*cb)(void);",
			"handler, cb"},
		{"array of pointers to functions", "static int (*const tab[])(int) = { f, g };", "tab"},
		{"struct with a variable", "struct a { int x, *y; struct { int z; } u; } one, two;",
			"type a, x, y, type , z, u, one, two"},
		{"enum", "enum e { A = f(1), B, };", "type e, member A, call f, member B"},
		{"loop macro", "void f(void) { each(p, list) { g(p); } h(); }",
			"func f, call each, call g, call h"},
		{"statement macro", "void f(void) { LOCK(x) g(); }", "func f, call LOCK, call g"},
		{"cast", "void f(void) { g((size_t)h(x), (struct a *)p->q(r)); }",
			"func f, call g, call h, call q"},
		{"designated", "struct ops o = { .open = f, .close = g(h) };", "o, call g"},
		{"branches in a condition", "int f(void) {\n#ifdef A\n  if (a()) {\n#else\n  if (b()) {\n" +
			"#endif\n    c();\n  }\n  return 0;\n}\nint g;", "func f, call b, call c, g"},
		{"both branches", "#ifdef A\nint f(void) { return a(); }\n#else\nint g(void) { return b(); }\n" +
			"#endif\n", "func f, call a, func g, call b"},
		{"unbalanced", "void f(void) {\n  if (x) {\n    a();\n}\nvoid g(void) {\n  b();\n}\n",
			"error, func f, call a, func g, call b"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := outline(Parse([]byte(c.src), Mode{})); got != c.want {
				t.Errorf("\n got %s\nwant %s", got, c.want)
			}
		})
	}
}

// TestOutlineOfCpp does the same for C++.
func TestOutlineOfCpp(t *testing.T) {
	for _, c := range []struct{ name, src, want string }{
		{"class", "class API Foo final : public Bar<int>, private b::Baz {\n public:\n" +
			"  explicit Foo(int a) : Bar(a), x_(f(a)) {}\n" +
			"  ~Foo() override;\n  bool operator==(const Foo& o) const;\n" +
			" private:\n  int x_ = 0;\n};", "type Foo, func Foo, call Bar, call x_, call f, func ~Foo, " +
			"func operator==, x_"},
		{"out of line", "template <class T>\nvoid Foo<T>::bar(const T& x) const { x.baz(); }",
			"func Foo<T>::bar, call baz"},
		{"namespaces", "namespace a::b { inline namespace v1 { int f(); } }",
			"namespace a::b, namespace v1, func f"},
		{"templates or not", "void f() { g<int>(1); bool x = a < b && c > (d); std::vector<int> v(n); }",
			"func f, call g, x, v"},
		{"lambda", "void f() { run([&x](int a) -> int { return g(a); }, y); }",
			"func f, call run, call g"},
		{"loop", "void f() { for (auto& [k, v] : m) h(k); for (const Foo& x : all()) x.go(); }",
			"func f, call h, x, call all, call go"},
		{"new", "void f() { auto p = new a::Foo(g()); delete p; }", "func f, p, call g"},
		{"operator", "Foo Foo::operator()(int a) { return a; } " +
			"Foo::operator bool() const { return g(); }",
			"func Foo::operator(), func Foo::operator bool, call g"},
		{"test macro", "TEST(Foo, Bar) { g(); }", "func TEST, call g"},
		{"vexing", "static Foo f(1, 2); Foo g(int x); Foo h(Bar);", "f, func g, func h"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := outline(Parse([]byte(c.src), Mode{Cpp: true})); got != c.want {
				t.Errorf("\n got %s\nwant %s", got, c.want)
			}
		})
	}
}

func TestHeaderLanguage(t *testing.T) {
	for src, want := range map[string]bool{
		"struct class *class;\nint private;\nvoid new(int this);": false,
		"namespace a {\nint f();\n}":                              true,
		"#ifdef __cplusplus\nnamespace a {\n}\n#endif\nint f();":  false,
		"class Foo;\n":     true,
		"std::string f();": true,
	} {
		if got := Parse([]byte(src), Mode{Header: true}).Cpp; got != want {
			t.Errorf("%q is C++: %v", src, got)
		}
	}
}

func TestConditions(t *testing.T) {
	for cond, want := range map[string]bool{
		"1 + 1 == 2 && !defined(NOBODY)":          true,
		"defined __GNUC__ && (__GNUC__ >= 4)":     true,
		"_WIN32":                                  false,
		"A >> 1 == 2":                             true,
		"A % 0":                                   false,
		"defined(A) ? 0 : 1":                      false,
		"__has_include(<x.h>) || NOBODY(1, (2))":  false,
		"'a' == 97 && 0x10u == 16 && 1'000 > 999": true,
	} {
		src := "#define A 4\n#if " + cond + "\nint yes;\n#endif\n"
		f := Parse([]byte(src), Mode{Cpp: true})
		off := f.Conditions.Judge(true, func(uint32, bool) {}, func(name string) (int64, bool) {
			return int64(f.Macros[0].Value), name == f.Macros[0].Name
		})
		if got := !off.Has(uint32(strings.Index(src, "int yes"))); got != want {
			t.Errorf("%s is %v", cond, got)
		}
	}
}

// TestDeep reads what nobody writes: it must end, and say that it left something out.
func TestDeep(t *testing.T) {
	const many = 20000
	for _, s := range []string{"(", "{", "f(", "a.b(", "!", "x = ", "a ? ", "[", "#if 1\n", "struct {",
		"namespace a {", "template <", "a<", "if (x) ", "*", "f()", ".a", "}", ")", "int (*"} {
		for _, cpp := range []bool{false, true} {
			Parse([]byte("void f() { "+strings.Repeat(s, many)), Mode{Cpp: cpp})
			Parse([]byte(strings.Repeat(s, many)), Mode{Cpp: cpp})
		}
	}
	f := Parse([]byte("int x = "+strings.Repeat("(", many)+"1"+strings.Repeat(")", many)+";"), Mode{})
	if !f.Tree.Result().TooDeep {
		t.Error("it does not say that it is too deep")
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{"int f(a) int a; { return g(a); }", "#if A\n{\n#else\n}\n#endif\n",
		"template <class T> struct A<T*> : B { operator T(); };", "#define A(x) x##y\nA(1)", "R\"x()\"",
		"a<b<c>>d;", "x = (T){.a = [](auto) { return 1; }};"} {
		f.Add([]byte(s), true)
		f.Add([]byte(s), false)
	}
	f.Fuzz(func(t *testing.T, src []byte, cpp bool) {
		tree := Parse(src, Mode{Cpp: cpp, Header: true}).Tree
		for i := lang.Root; i < tree.Len(); i++ {
			if tree.End(i) > uint32(len(src)) || tree.Start(i) > tree.End(i) || tree.Next(i) <= i {
				t.Fatalf("node %d: %d to %d, next %d", i, tree.Start(i), tree.End(i), tree.Next(i))
			}
		}
	})
}
