package cpp

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/cpp/syntax"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// headers are the extensions of files that others include.
const headers = " .h .hh .hpp .hxx .h++ .inl .ipp .tcc "

func modeOf(p string) syntax.Mode {
	ext := strings.ToLower(path.Ext(p))
	return syntax.Mode{Cpp: ext != ".c" && ext != ".h", Header: ext == ".h"}
}

func isHeader(p string) bool {
	return strings.Contains(headers, " "+strings.ToLower(path.Ext(p))+" ")
}

// Scan implements lang.Analyzer.
func (a *analyzer) Scan(_ context.Context, _ *lang.Parser, f *lang.File) (lang.Result, error) {
	mode := modeOf(f.Path)
	mode.Outline = true
	parsed := syntax.Parse(f.Src, mode)
	x := &file{path: f.Path, key: lang.FileKey(a.base.Repo, f.Path), cpp: parsed.Cpp,
		header: isHeader(f.Path), includes: make([]include, len(parsed.Includes)),
		conditions: parsed.Conditions, undefines: parsed.Undefines}
	s := newScanner(parsed, x)
	s.sharer = sharers.Get().(*sharer)
	defer s.sharer.release()
	for i := range x.includes {
		x.includes[i].Include = parsed.Includes[i]
		x.includes[i].Path = s.sharer.text(parsed.Includes[i].Path)
	}
	x.macros = s.sharer.macros(x, parsed.Macros)
	s.members(lang.Root)
	x.decls = slices.Clone(x.decls) // it grew by more than it needs
	x.face = faceOf(x, parsed.Tree, f.Src)
	a.mu.Lock()
	a.byIndex[f.Index] = x
	a.mu.Unlock()
	return parsed.Tree.Result(), nil
}

// seer is told of what a scanner meets, in the second pass.
type seer interface {
	// declared is called for a declaration: node is what it spans, part the declarator.
	declared(d *declaration, node, part int, doc string)
	// met is called for what stands between declarations, in the one with the number outer: macros,
	// expressions.
	met(outer int32, node int, doc string)
}

// scanner collects what a file declares. In the second pass it goes the same way and tells a seer,
// so that the declarations of both passes are the same by their number.
type scanner struct {
	typeReader
	parsed *syntax.File
	sharer *sharer // in the first pass
	seer   seer    // in the second
	count  int32   // declarations that the second pass has met
	doc    string
	c      bool   // in extern "C"
	inner  bool   // the namespace has no name
	name   string // what an unnamed type is called: what is declared with it
	nameAt uint32
}

func newScanner(parsed *syntax.File, f *file) *scanner {
	return &scanner{typeReader: typeReader{t: parsed.Tree, file: f}, parsed: parsed}
}

// members reads the declarations below a node.
func (s *scanner) members(i int) {
	if s.seer == nil {
		for c := range s.t.Kids(i) {
			s.declaration(c)
		}
		return
	}
	var comments lang.Comments
	for c := range s.t.Kids(i) {
		if s.t.Kind(c) == lang.KComment {
			comments.Add(s.t, c)
			continue
		}
		s.doc = comments.Before(s.t, c)
		comments = lang.Comments{}
		s.declaration(c)
	}
}

func (s *scanner) declaration(i int) {
	t := s.t
	switch t.Kind(i) {
	case lang.KAmbientDeclaration:
		c := s.c
		s.c = true
		s.members(i)
		s.c = c
	case lang.KInternalModule:
		s.namespace(i)
	case lang.KImportAlias:
		s.using(i)
	case lang.KVariableDeclaration, lang.KFunctionDefinition, lang.KTypeAliasDeclaration:
		s.declarators(i)
	case lang.KStatementBlock:
		s.members(i)
	default:
		s.between(i)
	}
}

// between takes note of what is no declaration.
func (s *scanner) between(i int) {
	if s.seer != nil {
		s.seer.met(s.outer, i, s.doc)
	} else if name, list := macroUse(s.t, i); name != 0 && (list == 0 || s.outer == 0) {
		s.file.marks = append(s.file.marks, mark{s.sharer.text(s.t.Text(name)), s.t.Start(name),
			len(s.file.decls), wordsOf(s.t, list), s.t.Child(i, lang.FBody) != 0})
	}
}

// enter adds a declaration and returns its number. In the second pass the file has it already.
func (s *scanner) enter(d declaration, node, part int) int32 {
	f := s.file
	if s.seer != nil {
		s.count++
		doc := s.doc
		s.seer.declared(&f.decls[s.count-1], node, part, doc)
		return s.count
	}
	d.outer = s.outer
	s.sharer.declaration(&d)
	f.decls = append(f.decls, d)
	return int32(len(f.decls))
}

// within reads what stands in a declaration.
func (s *scanner) within(outer int32, read func()) {
	back, doc := s.outer, s.doc
	s.outer = outer
	read()
	s.outer, s.doc = back, doc
}

func (s *scanner) namespace(i int) {
	t := s.t
	body := t.Child(i, lang.FBody)
	name := t.Child(i, lang.FName)
	if name == 0 {
		inner := s.inner
		s.inner = true
		self := s.enter(declaration{kind: isNamespace, at: t.Start(i), traits: isStatic}, i, 0)
		s.within(self, func() { s.members(body) })
		s.inner = inner
		return
	}
	outer := s.outer
	_, last := pathOf(t, name)
	each(t, name, func(part int) { // namespace a::b
		d := declaration{name: t.Text(part), kind: isNamespace, at: t.Start(part)}
		if part == last && t.ChildOf(i, lang.KTokConst) != 0 {
			d.traits |= isScoped
		}
		s.outer = s.enter(d, i, part)
	})
	s.members(body)
	s.outer = outer
}

// each calls fn for the parts of a qualified name.
func each(t *lang.Tree, i int, fn func(part int)) {
	if t.Kind(i) != lang.KNestedTypeIdentifier {
		fn(i)
		return
	}
	for c := range t.Kids(i) {
		each(t, c, fn)
	}
}

func (s *scanner) using(i int) {
	t := s.t
	for c := range t.Kids(i) {
		f := t.Field(c)
		if f != lang.FModule && f != lang.FValue {
			continue
		}
		p, last := pathOf(t, c)
		d := declaration{kind: isUsing, at: t.Start(last), typ: s.keep(&typ{name: p})}
		if f == lang.FValue {
			_, d.name = cut(p)
		} else if alias := t.Child(i, lang.FName); alias != 0 { // namespace a = b
			d.name, d.at = t.Text(alias), t.Start(alias)
		}
		s.enter(d, i, c)
	}
}

// declarators reads a declaration with a type and the names that have it.
func (s *scanner) declarators(i int) {
	t := s.t
	traits := s.modifiers(i)
	alias := t.Kind(i) == lang.KTypeAliasDeclaration
	s.nameFor(i, alias)
	base, has := s.typeBodyIn(t.Child(i, lang.FType), i), false
	for c := range t.Kids(i) {
		if t.Kind(c) != lang.KVariableDeclarator {
			continue
		}
		has = true
		n := t.Child(c, lang.FName)
		if n == 0 {
			continue
		}
		d := declaration{traits: traits}
		p, last := pathOf(t, n)
		d.called(p)
		d.at = t.Start(last)
		s.valued(&d, i, c, base)
		if s.usesMacro(i, &d) {
			continue
		}
		if alias {
			if base > 0 && s.file.decls[base-1].at == d.at { // it gives the type its name
				continue
			}
			d.kind = isAlias
		}
		s.enter(d, i, c)
	}
	if base > 0 && !has && s.outer > 0 && s.file.decls[base-1].name == "" {
		s.dissolve(base)
	}
}

// usesMacro tells whether what looks like a function is a macro that makes one: TEST(a, b) { ... }
func (s *scanner) usesMacro(i int, d *declaration) bool {
	if d.kind != isFunction || s.t.Child(i, lang.FType) != 0 || d.shape().qual != "" ||
		d.traits&isMember != 0 || !isMacroName(d.name) {
		return false
	}
	s.between(i)
	return true
}

// isMacroName tells whether a name is written as those of macros are.
func isMacroName(name string) bool {
	return strings.ToUpper(name) == name && strings.ToLower(name) != name
}

// nameFor finds the name that an unnamed type of a declaration has: of what is declared with it.
func (s *scanner) nameFor(i int, alias bool) {
	t := s.t
	s.name = ""
	for c := range t.Kids(i) {
		if t.Kind(c) != lang.KVariableDeclarator {
			continue
		}
		n := t.Child(c, lang.FName)
		if n != 0 && (s.name == "" || alias && t.ChildOf(c, lang.KTokStar) == 0) {
			s.name, s.nameAt = t.Text(n), t.Start(n)
		}
	}
}

// dissolve gives the members of an unnamed struct or union without a name of its own to what it
// stands in.
func (s *scanner) dissolve(from int32) {
	if s.seer != nil {
		return
	}
	for i := from; i < int32(len(s.file.decls)); i++ {
		if d := &s.file.decls[i]; d.outer == from {
			d.outer = s.outer
		}
	}
}

func (s *scanner) modifiers(i int) trait {
	var out trait
	for c := range s.t.Kids(i) {
		switch s.t.Kind(c) {
		case lang.KTokStatic:
			out |= isStatic
		case lang.KTokExtern:
			out |= isExtern
		case lang.KTokVirtual:
			out |= isVirtual
		case lang.KTokFriend:
			out |= isFriend
		}
	}
	if s.outer > 0 && s.file.decls[s.outer-1].kind == isClass {
		out |= isMember
	} else if s.inner {
		out |= isStatic
	}
	if s.c && out&isMember == 0 {
		out |= isC
	}
	return out
}

// valued fills in what a declarator says of a variable or function.
func (s *scanner) valued(d *declaration, decl, c int, base int32) {
	t := s.t
	d.kind, d.typ = isVariable, s.of(decl, c)
	inner := d.typ
	for inner.fn != nil {
		inner = inner.fn
	}
	if base > 0 {
		inner.own = base
	}
	params := t.Child(c, lang.FParameters)
	if params == 0 {
		if d.traits&isExtern == 0 && d.traits&(isMember|isStatic) != isMember|isStatic {
			d.traits |= hasBody
		}
		return
	}
	d.kind = isFunction
	d.typ = &typ{fn: d.typ}
	if t.Kind(decl) == lang.KFunctionDefinition {
		d.traits |= hasBody
	}
	if t.ChildOf(c, lang.KTokConst) != 0 {
		d.traits |= isConst
	}
	if s.file.cpp || s.file.header {
		s.parameters(d, params)
	}
	if names := s.templates(decl); len(names) > 0 {
		d.shapeOf().templates = names
	}
}

// called takes the name of a declaration from its path: A::B::c.
func (d *declaration) called(path string) {
	var qual string
	if qual, d.name = cut(path); qual != "" {
		d.shapeOf().qual = qual
	}
}

func (d *declaration) shapeOf() *shape {
	if d.more == nil {
		d.more = &shape{}
	}
	return d.more
}

// parameters reads the types of parameters, which tell overloads apart.
func (s *scanner) parameters(d *declaration, list int) {
	for c := range s.t.Kids(list) {
		switch s.t.Kind(c) {
		case lang.KSpreadElement:
			d.traits |= isVariadic
		case lang.KParameterDeclaration:
			x := d.shapeOf()
			x.params = append(x.params, s.of(c, c))
			switch {
			case s.t.ChildOf(c, lang.KSpreadElement) != 0:
				d.traits |= isVariadic
			case s.t.Child(c, lang.FValue) == 0 && len(x.params) < 1<<8:
				d.need = uint8(len(x.params))
			}
		}
	}
}

func (s *scanner) templates(i int) []string {
	var out []string
	for c := range s.t.Kids(i) {
		if s.t.Field(c) != lang.FTypeParameters {
			continue
		}
		for p := range s.t.Kids(c) {
			out = append(out, s.t.FieldText(p, lang.FName))
		}
	}
	return out
}

// typeBodyIn enters the type that a declaration defines beside its names; 0 if it defines none.
func (s *scanner) typeBodyIn(i, decl int) int32 {
	switch s.t.Kind(i) {
	case lang.KStructType, lang.KUnionType, lang.KClassDeclaration, lang.KEnumDeclaration:
		if s.t.Child(i, lang.FBody) == 0 {
			s.forward(i, decl)
			return 0
		}
		return s.typeBody(i, decl)
	}
	return 0
}

// forward enters a type that is only announced: struct a;
func (s *scanner) forward(i, decl int) {
	n := s.t.Child(i, lang.FName)
	if n == 0 || s.t.ChildOf(decl, lang.KVariableDeclarator) != 0 ||
		s.t.ChildOf(decl, lang.KTokFriend) != 0 || s.t.Kind(n) != lang.KTypeIdentifier {
		return
	}
	d := declaration{name: s.t.Text(n), kind: isClass, at: s.t.Start(n)}
	if s.t.Kind(i) == lang.KEnumDeclaration {
		d.kind = isEnum
	}
	s.enter(d, decl, i)
}

// typeBody enters a type with its members; decl is the declaration that it is part of.
func (s *scanner) typeBody(i, decl int) int32 {
	t := s.t
	d := s.typeHead(i)
	if names := s.templates(decl); len(names) > 0 {
		d.shapeOf().templates = names
	}
	name, at := s.name, s.nameAt
	self := s.enter(d, decl, i)
	s.within(self, func() {
		if d.kind == isEnum {
			s.enumerators(t.Child(i, lang.FBody), self)
		} else {
			s.members(t.Child(i, lang.FBody))
		}
	})
	s.name, s.nameAt = name, at
	return self
}

// typeHead reads what stands before the body of a type.
func (s *scanner) typeHead(i int) declaration {
	t := s.t
	d := declaration{name: s.name, kind: isClass, at: s.nameAt, traits: hasBody}
	if n := t.Child(i, lang.FName); n != 0 {
		p, last := pathOf(t, n)
		d.called(p)
		d.at = t.Start(last)
	} else {
		d.traits |= isNameless
		if s.name == "" {
			d.at = t.Start(i)
		}
	}
	if s.inner {
		d.traits |= isStatic
	}
	switch t.Kind(i) {
	case lang.KUnionType:
		d.traits |= isUnion
	case lang.KStructType:
		d.traits |= isStruct
	case lang.KEnumDeclaration:
		d.kind = isEnum
		if t.ChildOf(i, lang.KTokConst) != 0 {
			d.traits |= isScoped
		}
	}
	for b := range t.Kids(t.ChildOf(i, lang.KClassHeritage)) {
		if base := s.plain(b); base != nil {
			x := d.shapeOf()
			x.bases = append(x.bases, s.keep(base))
		}
	}
	return d
}

func (s *scanner) enumerators(body int, self int32) {
	t := s.t
	var comments lang.Comments
	for c := range t.Kids(body) {
		if t.Kind(c) == lang.KComment {
			comments.Add(t, c)
			continue
		}
		if s.seer != nil {
			s.doc = comments.Before(t, c)
			comments = lang.Comments{}
		}
		if t.Kind(c) == lang.KEnumAssignment {
			n := t.Child(c, lang.FName)
			s.enter(declaration{name: t.Text(n), kind: isEnumerator, at: t.Start(n),
				traits: hasBody, typ: &typ{own: self, file: s.file}}, c, c)
		} else if s.seer != nil {
			s.seer.met(s.outer, c, s.doc)
		}
	}
}
