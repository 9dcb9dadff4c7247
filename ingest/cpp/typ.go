package cpp

import (
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// typ is a type as it is written, and where: its names are looked up when they are asked for.
type typ struct {
	name  string // A::B without template arguments; unsigned long
	args  []*typ // of the template
	of    *entity
	scope *entity // where the name stands
	file  *file   // or this: outer tells the scope once the files are joined
	fn    *typ    // of a function, or of a pointer to one: what it returns
	own   int32   // the declaration whose body stands here, if the type has no name
	outer int32
	ptr   int8 // pointers and arrays
	basic bool // the name is a keyword
	ref   bool
	moves bool // the reference is &&; the value of an operand may be moved from
	con   bool // const
	inner bool // args belong to what qualifies the name: std::map<K, V>::iterator
}

// around returns the scope that the names of a type are looked up in.
func (x *typ) around() *entity {
	if x.file != nil && x.outer > 0 {
		return x.file.decls[x.outer-1].entity
	}
	return x.scope
}

// pathOf returns a name without template arguments, and where its last part is.
func pathOf(t *lang.Tree, i int) (text string, last int) {
	switch t.Kind(i) {
	case lang.KNestedTypeIdentifier:
		var b strings.Builder
		for c := range t.Kids(i) {
			part, at := pathOf(t, c)
			if b.Len() > 0 {
				b.WriteString("::")
			}
			b.WriteString(part)
			last = at
		}
		return b.String(), last
	case lang.KGenericType:
		return pathOf(t, t.First(i))
	}
	text = t.Text(i)
	if strings.ContainsAny(text, " \t\n") { // operator ==
		fields := strings.Fields(text)
		text = strings.Join(fields, "")
		if len(fields) > 1 && isWord(fields[1]) {
			text = strings.Join(fields, " ")
		}
	}
	return text, i
}

func isWord(s string) bool {
	return s != "" && (s[0] == '_' || s[0]|0x20 >= 'a' && s[0]|0x20 <= 'z')
}

// cut splits A::B::c into A::B and c.
func cut(path string) (qual, name string) {
	if i := strings.LastIndex(path, "::"); i >= 0 && !strings.HasPrefix(path, "operator") {
		return path[:i], path[i+2:]
	}
	return "", path
}

// typeReader makes types of what stands in a tree.
type typeReader struct {
	t     *lang.Tree
	file  *file
	outer int32
	scope *entity
}

// of returns the type that a declaration or parameter at i gives, with what the declarator at d
// adds: pointers, and that it is a function.
func (r *typeReader) of(i, d int) *typ {
	x := r.plain(r.t.Child(i, lang.FType))
	if x == nil {
		x = &typ{name: "auto", basic: true}
	}
	x.con = r.t.ChildOf(i, lang.KTokConst) != 0
	for c := range r.t.Kids(d) {
		switch r.t.Kind(c) {
		case lang.KTokStar:
			x.ptr++
		case lang.KTokReference:
			x.ref, x.moves = true, len(r.t.Bytes(c)) == len("&&")
		case lang.KFunctionType:
			x = &typ{fn: r.keep(x)}
		case lang.KParameterDeclaration:
			if r.t.Field(c) == lang.FReturnType {
				x = r.of(c, c)
			}
		}
	}
	return r.keep(x)
}

// keep notes where a type is written.
func (r *typeReader) keep(x *typ) *typ {
	x.file, x.outer, x.scope = r.file, r.outer, r.scope
	return x
}

// plain returns the type at i without what its declarator adds; nil if there is none.
func (r *typeReader) plain(i int) *typ {
	t := r.t
	switch t.Kind(i) {
	case lang.KPredefinedType:
		return &typ{name: basicName(t.Text(i)), basic: true}
	case lang.KTypeIdentifier, lang.KIdentifier, lang.KNestedTypeIdentifier, lang.KGenericType:
		x := &typ{}
		x.name, _ = pathOf(t, i)
		if last := t.Child(i, lang.FName); last != 0 {
			if t.Kind(last) != lang.KGenericType && memberTypes[t.Text(last)] != 0 {
				last, x.inner = t.ChildOf(i, lang.KGenericType), true
			}
			i = last
		}
		if t.Kind(i) == lang.KGenericType {
			x.args = r.arguments(t.Child(i, lang.FTypeArguments))
		}
		return x
	case lang.KStructType, lang.KUnionType, lang.KClassDeclaration, lang.KEnumDeclaration:
		if n := t.Child(i, lang.FName); n != 0 {
			return r.plain(n)
		}
		return &typ{} // the caller knows the declaration
	}
	return nil
}

// arguments reads the arguments of a template.
func (r *typeReader) arguments(list int) []*typ {
	var out []*typ
	for c := range r.t.Kids(list) {
		x := &typ{}
		if r.t.Kind(c) == lang.KParameterDeclaration {
			x = r.of(c, c)
		}
		out = append(out, x)
	}
	return out
}

// basicName returns the usual name of a type made of keywords.
func basicName(text string) string {
	long, short, unsigned, base := 0, false, false, "int"
	for w := range strings.FieldsSeq(text) {
		switch w {
		case "long":
			long++
		case "short":
			short = true
		case "unsigned":
			unsigned = true
		case "int", "signed", "__signed__", "const", "volatile":
		case "_Bool":
			base = "bool"
		case "__auto_type":
			base = "auto"
		default:
			base = w
		}
	}
	if short {
		base = "short"
	}
	base = strings.Repeat("long ", min(long, 2)) + base
	if unsigned {
		base = "unsigned " + base
	}
	return base
}

// write appends the type as it tells overloads apart: the same where it is declared and defined.
func (x *typ) write(b *strings.Builder) {
	if x.fn != nil {
		x.fn.write(b)
		b.WriteString("()")
	}
	if x.con && (x.ptr > 0 || x.ref) {
		b.WriteString("const ")
	}
	_, name := cut(x.name)
	b.WriteString(name)
	if len(x.args) > 0 && !x.inner { // a class names its own iterator without them
		b.WriteByte('<')
		for _, a := range x.args {
			a.write(b)
			b.WriteByte(',')
		}
		b.WriteByte('>')
	}
	b.WriteString(strings.Repeat("*", int(x.ptr)))
	if x.ref {
		b.WriteByte('&')
	}
	if x.moves {
		b.WriteByte('&')
	}
}
