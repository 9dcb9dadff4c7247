package routes

import (
	"bytes"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// needles are what the head of a file has that uses a framework.
var needles = map[string][]string{
	"go": {`"net/http"`, "gin-gonic/gin", "labstack/echo", "go-chi/chi", "gorilla/mux",
		"gofiber/fiber", "julienschmidt/httprouter"},
	"python":     {"flask", "fastapi", "django.urls"},
	"javascript": {"express", "fastify"},
	"typescript": {"express", "fastify", "@nestjs/common"},
	"tsx":        nil,
}

// Serves tells whether a file may register endpoints. If so, Find wants to see the trace of its
// extractor.
func Serves(f *lang.File) bool {
	const imports = 16 << 10 // they stand in the first so many bytes
	head := f.Src[:min(len(f.Src), imports)]
	for _, n := range needles[f.Language] {
		if bytes.Contains(head, []byte(n)) {
			return true
		}
	}
	return false
}

// Find adds the endpoints that a file registers to its facts.
func Find(f *lang.File, out *lang.Facts) {
	x := &finder{t: out.Tree(), out: out, said: map[uint32][]lang.Mention{},
		sets: map[string][]*setting{}, routers: map[int]*router{}, found: map[string]*lang.Symbol{}}
	trace := out.Trace
	out.Trace = nil // what judges extractors asks for what the compiler sees
	defer func() { out.Trace = trace }()
	for _, m := range trace.Edges {
		x.said[m.At] = append(x.said[m.At], m)
	}
	for _, v := range out.Owner.Vertices {
		x.test |= v.Flags & graph.FlagTest
	}
	switch f.Language {
	case "go":
		x.golang()
	case "python":
		x.python()
	default:
		x.ecma()
	}
}

// finder looks for the endpoints of one file.
type finder struct {
	t       *lang.Tree
	out     *lang.Facts
	said    map[uint32][]lang.Mention // what the extractor says, by the offset of the name
	sets    map[string][]*setting     // by name
	imports map[string]imported       // JavaScript: by name
	routers map[int]*router           // by place
	found   map[string]*lang.Symbol   // endpoints, by name
	test    graph.Flags
	depth   int // of routers that are asked for to find another one

	value   func(i int) *router                       // what is at a place that is no known name
	mountAt func(call int) (at string, prefixed bool) // where a call mounts a router
}

// args returns the arguments of a call.
func (x *finder) args(call int) []int {
	var out []int
	if list := x.t.Child(call, lang.FArguments); list != 0 {
		for a := range x.t.Kids(list) {
			if x.t.Kind(a) != lang.KComment {
				out = append(out, a)
			}
		}
	}
	return out
}

// literal returns the text of a string that is written out; ok is false for anything else.
func (x *finder) literal(i int) (text string, ok bool) {
	if i == 0 {
		return "", false
	}
	switch x.t.Kind(i) {
	case lang.KString, lang.KTemplateString, lang.KInterpretedStringLiteral, lang.KRawStringLiteral:
	default:
		return "", false
	}
	for c := range x.t.Kids(i) {
		if k := x.t.Kind(c); k == lang.KInterpolation || k == lang.KTemplateSubstitution {
			return "", false
		}
	}
	whole := x.t.Text(i)
	text = strings.TrimLeft(whole, "rRuU")
	if strings.IndexAny(text, "\"'`") != 0 {
		return "", false
	}
	text = strings.Trim(text, text[:1])
	if x.t.Kind(i) == lang.KRawStringLiteral || strings.ContainsAny(whole[:1], "rR") {
		return text, true
	}
	text = strings.ReplaceAll(text, `\\`, "\x00")
	return strings.ReplaceAll(text, "\x00", `\`), !strings.Contains(text, `\`)
}

// named is what a name stands for: something of a module, or of a type there.
type named struct{ module, of, name string }

// mentions returns what the extractor says of the name at a place.
func (x *finder) mentions(i int) []lang.Mention {
	if i == 0 {
		return nil
	}
	return x.said[x.t.Start(x.t.NameOf(i))]
}

// callee returns what is called at a place, by the extractor.
func (x *finder) callee(fn int) named {
	for _, m := range x.mentions(fn) {
		if m.Edge != graph.Calls && m.Edge != graph.Instantiates {
			continue
		}
		s, err := graph.ParseSymbol(m.Key)
		if err != nil {
			continue
		}
		n := named{name: s.Name()}
		for _, d := range s.Descriptors[:len(s.Descriptors)-1] {
			if d.Kind == graph.NamespaceDesc {
				n.module = d.Name
			} else {
				n.of = d.Name
			}
		}
		return n
	}
	return named{}
}

// route is one registration.
type route struct {
	method string
	at     *router
	path   string
	node   int // where the path stands
}

// add adds the endpoint of a registration, once; nil if nobody would write such a path.
func (x *finder) add(r route) *lang.Symbol {
	name := r.method + " " + spell(join(r.at.at, r.path))
	if s := x.found[name]; s != nil || len(name) > longest {
		return s
	}
	s := lang.Child(x.out.Self, graph.MetaDesc, name)
	x.found[name] = s
	x.out.Vertex(lang.Definition{Sym: s, Kind: graph.Endpoint, Name: name, Node: r.node,
		Signature: r.path, Flags: x.test})
	x.out.Contains(s, x.out.Self)
	return s
}

// handledBy says that what stands at a place answers an endpoint (E3).
func (x *finder) handledBy(endpoint *lang.Symbol, handler int) {
	handler = x.unwrap(handler)
	switch x.t.Kind(handler) {
	case lang.KFuncLiteral, lang.KArrowFunction, lang.KFunctionExpression:
		x.handles(x.around(handler), endpoint)
		return
	case lang.KIdentifier, lang.KSelectorExpression, lang.KMemberExpression, lang.KAttribute:
	default:
		return
	}
	for _, m := range x.mentions(handler) {
		if !m.Foreign && (m.Edge == graph.CallReference || m.Edge == graph.References) {
			x.handles(lang.NewSymbol(m.Key), endpoint)
			return
		}
	}
}

// mount says that a router which another file makes answers all that lies below a path (E5).
func (x *finder) mount(r route, mounted int) {
	if x.router(mounted) != nil {
		return // its routes have their whole path
	}
	said, how := mounted, graph.References
	if fn := x.t.Child(mounted, lang.FFunction); fn != 0 { // users.Routes()
		said, how = fn, graph.Calls
	}
	for _, m := range x.mentions(said) {
		if !m.Foreign && m.Edge == how {
			r.method, r.path = "ANY", strings.TrimSuffix(r.path, "/")+"/*"
			x.handles(lang.NewSymbol(m.Key), x.add(r))
			return
		}
	}
}

func (x *finder) handles(by, endpoint *lang.Symbol) {
	if endpoint == nil {
		return
	}
	x.out.Edge(lang.Scope{Sym: by, Line: 1}, graph.Handles, endpoint, lang.BySyntax, 0)
}

// unwrap returns the handler in what only gives it another type: http.HandlerFunc(f), f.bind(x) and
// View.as_view().
func (x *finder) unwrap(i int) int {
	fn, args := x.t.Child(i, lang.FFunction), x.args(i)
	if fn == 0 {
		return i
	}
	switch name := string(x.t.Bytes(x.t.NameOf(fn))); {
	case name == "HandlerFunc" && len(args) == 1:
		return args[0]
	case name == "bind", name == "as_view":
		return x.t.First(fn)
	}
	return i
}

// around returns the callable that a place belongs to, or else the file.
func (x *finder) around(i int) *lang.Symbol {
	line, column := x.t.Position(x.t.Start(i))
	best := x.out.Self
	var from graph.Span
	vs := x.out.Owner.Vertices
	x.t.Spend(len(vs))
	for n := range vs {
		s := vs[n].Span
		if vs[n].Kind.Callable() && !after(s.Line, s.Column, line, column) &&
			after(s.EndLine, s.EndColumn, line, column) && !after(from.Line, from.Column, s.Line, s.Column) {
			best, from = &lang.Symbol{Key: vs[n].Key, ID: vs[n].ID}, s
		}
	}
	return best
}

// definedAt returns the callable whose definition begins at a place, nil if there is none.
func (x *finder) definedAt(i int) *lang.Symbol {
	line, column := x.t.Position(x.t.Start(i))
	vs := x.out.Owner.Vertices
	x.t.Spend(len(vs))
	for n := range vs {
		if s := vs[n].Span; vs[n].Kind.Callable() && s.Line == line && s.Column == column {
			return &lang.Symbol{Key: vs[n].Key, ID: vs[n].ID}
		}
	}
	return nil
}

// after tells whether the first place comes after the second.
func after(line, column, line2, column2 uint32) bool {
	return line > line2 || line == line2 && column > column2
}

// httpMethods are the methods of HTTP that frameworks have functions for.
var httpMethods = map[string]bool{"GET": true, "POST": true, "PUT": true, "PATCH": true,
	"DELETE": true, "HEAD": true, "OPTIONS": true, "TRACE": true, "CONNECT": true}

// verb returns the method that a function registers routes for by its name; "" if it does not.
func verb(name string) string {
	switch upper := strings.ToUpper(name); {
	case httpMethods[upper]:
		return upper
	case upper == "ANY", upper == "ALL":
		return "ANY"
	}
	return ""
}
