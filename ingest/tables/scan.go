package tables

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/tables/packages"
)

// file is what is kept of a file from Scan on.
type file struct {
	index   int
	path    string
	prefix  string     // manager and package as its keys begin
	outline *lang.Tree // without the bodies of functions, until Link has ended
	defs    []*def     // in the order of the text
	uses    []use
	test    bool
	scope   *entity   // the namespace of its top level
	names   *entity   // what only this file knows: what it imports, what is private to it
	extends []*entity // types that nothing defines, and to which it adds
}

// def is one place that defines something.
type def struct {
	f    *file
	node int // in the tree of the file
	head int // of the declaration, which may define several things
	lead int // its first annotation, if that stands before it, or else head
	stub int // node in the outline
	top  int // head in the outline
	in   int // what holds it: an index in f.defs, -1 for the top level
	rule *rule
	name string
	says
	takes arity

	ent     *entity
	sym     *lang.Symbol
	typ     typ    // what a function gives, what a value is, what an alias stands for
	args    []typ  // what a function takes
	bases   []typ  // of a type or an extension
	derived bool   // it says what it is made from, in the tree or not
	state   typing // of typ
}

// says is what stands around a name of the thing that it names.
type says struct {
	kind  graph.VertexKind
	flags graph.Flags
	file  bool // only its file sees it
	adds  bool // it adds to a type
}

// arity is how many arguments a function takes.
type arity struct {
	least, most int
	self        bool // the first is what the function is called on
}

// use is something that a file imports.
type use struct {
	path []string // from outside to inside
	name string   // what it is called here
	all  bool     // everything in path
	file string   // a file, as it is written, instead of a path
	in   int      // where: an index in file.defs, -1 for the top level
	node int

	public bool // pub use

	to     *entity // what it leads to
	target *file
}

// scanner finds the definitions of a file.
type scanner struct {
	*syntax
	t      *lang.Tree
	f      *file
	cut    []int // what the outline leaves out
	lead   int   // the first annotation before what is looked at
	hidden int   // behind a word that hides functions of what is here: its index in defs and 1
}

// small is the number of places of an expression that is kept to find out its type.
const small = 64

// Scan implements lang.Analyzer.
func (a *analyzer) Scan(ctx context.Context, p *lang.Parser, f *lang.File) (lang.Result, error) {
	l := a.language.compiled()
	t, err := l.parse(ctx, p, f.Src)
	if err != nil {
		return lang.Result{}, err
	}
	s := &scanner{syntax: l, t: t, f: &file{index: f.Index, path: f.Path}}
	s.f.test = l.testPath(f.Path)
	s.below(lang.Root, -1)
	outline, from := t.Outline(s.cut)
	s.f.outline = outline
	for _, d := range s.f.defs {
		d.stub, _ = slices.BinarySearch(from, int32(d.node))
		d.top, _ = slices.BinarySearch(from, int32(d.head))
	}
	a.mu.Lock()
	a.files[f.Index] = s.f
	a.mu.Unlock()
	return t.Result(), nil
}

func (l *syntax) testPath(p string) bool {
	for part := range strings.FieldsSeq(l.tests) {
		if strings.Contains("/"+p, part) {
			return true
		}
	}
	return false
}

// below looks at everything in i. A namespace without a body holds what follows it. Annotations may
// stand before what they belong to.
func (s *scanner) below(i, in int) {
	lead := 0
	for c := range s.t.Kids(i) {
		switch {
		case s.rule(s.t, c).is == Mark:
			s.leaveOut(c)
			if lead == 0 {
				lead = c
			}
		case s.t.Kind(c) != lang.KComment:
			s.lead = lead
			in = s.visit(c, in)
			lead = 0
		}
	}
}

// visit looks at one place, and returns what holds the ones that follow it.
func (s *scanner) visit(i, in int) int {
	r := s.rule(s.t, i)
	if r.scan != nil && r.scan(s, i, in) {
		return in
	}
	switch r.is {
	case Space, Module:
		return s.space(i, in, r)
	case Type, Extension:
		d := s.define(i, i, in, r)
		r.args.All(s.t, i, func(args int) { s.fieldsIn(args, d) })
		s.below(i, d)
	case Callable:
		s.define(i, i, in, r)
		s.callable(i, in, r)
	case Value:
		s.value(i, in, r)
	case Import:
		for _, u := range s.imports(s, i) {
			u.in = in
			s.f.uses = append(s.f.uses, u)
		}
	case Lambda:
		s.leaveOut(i)
	case Block:
		if !s.rules.fields {
			s.leaveOut(i)
			break
		}
		s.below(i, in)
	default:
		s.lead = 0
		s.below(i, in)
	}
	return in
}

// fieldsIn defines the parameters of a type that are its fields.
func (s *scanner) fieldsIn(args, in int) {
	for c := range s.t.Kids(args) {
		r := s.rule(s.t, c)
		if r.is != Binds {
			continue
		}
		n := r.name.In(s.t, c)
		before := string(s.t.Slice(s.t.Start(c), s.t.Start(n)))
		if n == 0 || r.needs != "" && !slices.ContainsFunc(strings.Fields(r.needs), func(w string) bool {
			return strings.Contains(" "+before, " "+w+" ")
		}) {
			continue
		}
		if d := s.define(c, c, in, r); d != in {
			f := s.f.defs[d]
			if f.kind = graph.Field; !s.rules.visible {
				f.flags |= s.f.defs[in].flags & graph.FlagExported
			}
		}
	}
}

func (s *scanner) leaveOut(i int) { s.cut = append(s.cut, i) }

func (s *scanner) space(i, in int, r *rule) int {
	body := r.body.In(s.t, i)
	if body == 0 && r.is == Module {
		return in
	}
	if body == 0 && !s.rules.nests {
		in = -1 // it ends the one before
	}
	d := s.define(i, i, in, r)
	if body == 0 {
		return d
	}
	s.below(body, d)
	return in
}

// callable looks for what a function defines for others: fields, by its parameters or in its body.
func (s *scanner) callable(i, in int, r *rule) {
	body := r.body.In(s.t, i)
	for c := range s.t.Kids(i) {
		if c != body {
			s.visit(c, in)
			continue
		}
		defs, cuts := len(s.f.defs), len(s.cut)
		if s.rules.fields {
			s.visit(c, in)
		}
		if len(s.f.defs) > defs {
			continue
		}
		s.cut = s.cut[:cuts]
		if !s.rules.lastValue || r.typ.In(s.t, i) != 0 || !s.keepLast(c) {
			s.leaveOut(c)
		}
	}
}

// keepLast leaves out all but the last expression of a body, if that is small enough to be kept.
func (s *scanner) keepLast(body int) bool {
	if s.t.Next(body)-body <= small {
		return true
	}
	last := 0
	for c := range s.t.Kids(body) {
		last = c
	}
	if last == 0 || s.t.Next(last)-last > small {
		return false
	}
	for c := range s.t.Kids(body) {
		if c != last {
			s.leaveOut(c)
		}
	}
	return true
}

func (s *scanner) value(i, in int, r *rule) {
	define := func(at int) {
		d := s.define(i, at, in, r)
		if body := r.body.In(s.t, at); body != 0 && d != in {
			if b := s.rule(s.t, body); b.scan == nil || !b.scan(s, body, d) {
				s.below(body, d)
			}
		}
		if v := r.initial(s.t, at); s.t.Next(v)-v > small {
			s.leaveOut(v)
		}
	}
	if r.each == nil {
		define(i)
	} else {
		r.each.All(s.t, i, define)
	}
}

// define notes a definition at a place, which the declaration at head holds, and returns its index;
// that of what is around it if it has no name.
func (s *scanner) define(head, at, in int, r *rule) int {
	n := r.name.In(s.t, at)
	text := r.called
	if n != 0 && s.t.Start(n) < s.t.End(n) && (r.is != Callable || text == "") {
		text = s.spell(s.t, n)
	}
	return s.defineAs(text, head, at, in, r)
}

// defineAs is define for a name that is found otherwise.
func (s *scanner) defineAs(text string, head, at, in int, r *rule) int {
	d := &def{f: s.f, node: at, head: head, lead: head, in: in, rule: r, name: text}
	if s.lead != 0 {
		d.lead, s.lead = s.lead, 0
	}
	s.describe(d, r.name.In(s.t, at))
	if text == "" && !d.adds {
		return in
	}
	if r.is == Callable {
		d.takes = s.arity(r, head)
	}
	s.f.defs = append(s.f.defs, d)
	return len(s.f.defs) - 1
}

// describe finds out what the words around the name say of a definition, and where it stands.
func (s *scanner) describe(d *def, name int) {
	w := s.wordsOf(s.t, d.head, name)
	d.says = says{d.rule.kind, w.flags, w.file, w.adds || d.rule.is == Extension}
	if w.kind != graph.KindNone {
		d.kind = w.kind
	}
	if s.rules.visible {
		d.flags |= graph.FlagExported
	}
	if w.hidden || s.hidden > 0 && s.hidden == d.in+1 && d.rule.is == Callable {
		d.flags &^= graph.FlagExported
	}
	if s.f.test || s.marked(s.t, s.t.Start(d.lead), s.t.Start(max(name, d.head))) {
		d.flags |= graph.FlagTest
	}
	if d.in >= 0 {
		s.inside(d, s.f.defs[d.in])
	}
}

// inside corrects what is said of a definition by what holds it.
func (s *scanner) inside(d, outer *def) {
	d.flags |= outer.flags & graph.FlagTest
	if outer.rule.is == Space || outer.rule.is == Module {
		return
	}
	d.file = false
	if outer.kind == graph.Interface || outer.kind == graph.EnumMember ||
		outer.kind == graph.Enum && d.kind == graph.EnumMember {
		d.flags |= outer.flags & graph.FlagExported
	}
	switch d.kind {
	case graph.Function, graph.Method:
		if d.kind = graph.Method; d.name == s.rules.constructor {
			d.kind = graph.Constructor
		}
	case graph.Variable:
		d.kind = graph.Field
	}
}

// arity counts the parameters of a function. One with a default has an = behind its name.
func (s *scanner) arity(r *rule, head int) (n arity) {
	const unlimited = 1 << 10
	args := r.args.In(s.t, head)
	end := s.t.End(args)
	if args == 0 {
		return n
	}
	if body := r.body.In(s.t, head); body > args {
		end = min(end, s.t.Start(body))
	}
	last := 0
	optional := func(to uint32) bool {
		text := string(s.t.Slice(s.t.Start(last), to))
		return strings.Contains(strings.NewReplacer("=>", "", "==", "").Replace(text), "=")
	}
	for c := range s.t.Kids(args) {
		p := s.rule(s.t, c)
		if p.is != Binds && p.is != Value {
			continue
		}
		if last != 0 && optional(s.t.Start(c)) {
			n.least--
		}
		if last == 0 && s.rules.thisWord != "" {
			n.self = strings.HasPrefix(string(s.t.Bytes(c)), s.rules.thisWord+" ")
		}
		last, n.least, n.most = c, n.least+1, n.most+1
		if p.called == variadic {
			n.least, n.most = n.least-1, unlimited
		}
	}
	if last != 0 && optional(end) {
		n.least--
	}
	return n
}

// variadic is what tables call the parameters that take any number of arguments.
const variadic = "..."

// spell returns a name without the signs that quote it, and a path with dots.
func (l *syntax) spell(t *lang.Tree, i int) string {
	text := t.Text(i)
	if l.rules.flat {
		text = strings.Replace(text, ":", ".", 1)
	}
	if l.rules.separator != "" && strings.Contains(text, l.rules.separator) {
		return strings.Join(l.split(text), ".")
	}
	return string(bare([]byte(text)))
}

var bare = packages.Bare

// split returns the parts of a path.
func (l *syntax) split(text string) []string { return packages.Split(text, l.rules.separator) }

func baseName(p string) string { return strings.TrimSuffix(path.Base(p), path.Ext(p)) }

// parse returns the tree of a file.
func (l *syntax) parse(ctx context.Context, p *lang.Parser, src []byte) (*lang.Tree, error) {
	text := src
	if l.quirks.older != nil {
		text = l.quirks.older(src)
	}
	t, err := p.ParseAs(ctx, l.grammar, text)
	if err == nil {
		t.SetSource(src)
	}
	if err == nil && l.rules.flat {
		t.TrimSpace()
	}
	return t, err
}
