package analysis

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/link"
)

// Site is a place to edit.
type Site struct {
	Repo string
	graph.Place
	Evidence    string
	Replacement string // for a rename

	role   role
	holder node
}

// role is what a site does with the symbol.
type role uint8

const (
	roleUse role = iota
	roleDefinition
	roleComment
	roleValue // a callable that is used as a value
)

// FileDigest identifies the contents of a file.
type FileDigest struct{ Repo, Path, SHA256 string }

// finder classifies each occurrence of a name in one repository: as the symbol, as something else,
// or as uncertain. The graph decides where it can, and rules of the language decide the rest.
type finder struct {
	*Graph
	subject *subject
	ours    map[node]bool
	plan    *Plan
	sites   []Site

	sameName []node // see namesakes
}

// subject is the symbol of a plan, with everything that must keep the same name.
type subject struct {
	*graph.Vertex
	graph    *Graph // of the defining repository
	nodes    []node
	ids      map[graph.VertexID]link.Grade // under which any repository knows these
	member   bool
	embedded bool   // a Go type that gives a field its name
	external bool   // the repository uses an external symbol of the same name
	newName  string // for a rename
}

// claim is what the graph says about a position.
type claim struct {
	ours, other, weak bool
	typ               graph.EdgeType
	definition        bool
}

// fileScan is the tokens of one file, with the graph's claims.
type fileScan struct {
	*finder
	file     *file
	rules    *language // of the file
	tokens   []token   // without comments
	comments []token
	open     []int // by token: the enclosing bracket, or -1
	claims   map[[2]uint32]claim
	capped   map[node]bool // definitions with more sites than the graph keeps
	shadowed map[node]bool // definitions that declare a local of the same name
	bound    bool          // the file's top level has the symbol under its name
	used     bool          // the file has an edge to the symbol
}

// verdict is the classification of an occurrence.
type verdict uint8

const (
	unrelated verdict = iota
	related
	uncertain
)

const resolvedByHeuristic = "resolved only by a heuristic"

func (f *finder) find(ctx context.Context) error {
	s := f.subject
	f.ours = map[node]bool{}
	for id := range s.ids {
		if n := f.table.find(id); n != none && (f.Graph == s.graph) == (f.vertex[n] != nil) {
			f.ours[n] = true
		}
	}
	for _, file := range f.fileList {
		language, hides := f.hidesCode(file)
		if !sameFamily(language, s.Lang) && !rulesOf(s.Lang).usedEverywhere {
			continue
		}
		text, ok, err := f.source(ctx, file)
		switch {
		case err != nil:
			return err
		case hides && (s.Has(graph.FlagExported) || file.dir == s.graph.fileOf(s.Vertex).dir):
			f.doubt(graph.Place{Path: file.path}, "the file was not read")
		case !ok && f.vertex[file.node].Status != graph.StatusSkipped:
			f.session.unindexed("%s: source is not stored, so only resolved references are listed",
				f.rev.Name)
			f.plan.unverified = true
			f.sitesOfEdges(file)
		case ok && (strings.Contains(text, s.Name) || f.mayImportNewName(file, text)):
			sum := sha256.Sum256([]byte(text))
			f.plan.Files = append(f.plan.Files,
				FileDigest{f.rev.Name, file.path, hex.EncodeToString(sum[:])})
			const bytesPerByte = 16 // of tokens
			if err := f.session.charge(bytesPerByte * len(text)); err != nil {
				return err
			}
			before := len(f.sites) + len(f.plan.Uncertain)
			f.scanFile(file, text)
			grown := len(f.sites) + len(f.plan.Uncertain) - before
			if err := f.session.charge(2*nodeBytes*grown - bytesPerByte*len(text)); err != nil {
				return err
			}
		}
	}
	return nil
}

// mayImportNewName reports whether a file of the subject's package may have an import that clashes
// with the new name.
func (f *finder) mayImportNewName(file *file, text string) bool {
	s := f.subject
	return rulesOf(s.Lang).importsPackages && s.newName != "" && !s.member && f.Graph == s.graph &&
		file.dir == s.graph.fileOf(s.Vertex).dir && strings.Contains(text, s.newName)
}

func (f *finder) doubt(p graph.Place, why string) {
	f.plan.Uncertain = append(f.plan.Uncertain, Site{Repo: f.rev.Name, Place: p, Evidence: why})
}

// sitesOfEdges lists the sites of a file without stored source.
func (f *finder) sitesOfEdges(file *file) {
	for _, n := range append(slices.Clip(file.symbols), file.node) {
		if f.ours[n] {
			f.sites = append(f.sites, Site{f.rev.Name, placeOf(f.vertex[n]), "definition", "",
				roleDefinition, n})
		}
		for _, e := range f.out[n] {
			for i := 0; f.ours[e.to] && useEdges.Has(e.typ) && i < len(e.sites); i++ {
				if f.subject.ids[f.ids[e.to]] == link.Uncertain {
					f.doubt(siteOf(f.vertex[n], e.sites[i]), resolvedByHeuristic)
					continue
				}
				f.sites = append(f.sites, Site{f.rev.Name, siteOf(f.vertex[n], e.sites[i]),
					f.shortName(n) + " " + verb(e.typ) + " it", "", roleUse, n})
			}
		}
	}
}

func (f *finder) scanFile(file *file, text string) {
	x := &fileScan{finder: f, file: file, rules: rulesOf(file.lang), claims: map[[2]uint32]claim{},
		capped: map[node]bool{}, shadowed: map[node]bool{}}
	x.tokenize(text)
	x.claimEdges()
	x.claimDefinitions()
	x.prepare()
	name, first := f.subject.Name, len(f.sites)
	for i, t := range x.tokens {
		switch {
		case t.text == name:
			x.classify(i, t)
		case t.kind == tokenString && !x.rules.staticNames && strings.Contains(t.text, name):
			t.words(func(w token) {
				if w.text == name {
					x.classify(i, w)
				}
			})
		}
	}
	for _, c := range x.comments {
		if directiveNames(c.text, name) {
			f.doubt(graph.Place{Path: file.path, Line: c.line, Column: c.column}, "a compiler directive")
		}
	}
	if f.subject.newName != "" {
		x.findCaptures(f.sites[first:])
	}
}

func (x *fileScan) tokenize(text string) {
	stack := []int{-1}
	l := newLexer(text, x.file.lang)
	for t := l.next(); t.kind != 0; t = l.next() {
		if t.kind == tokenComment {
			x.comments = append(x.comments, t)
			continue
		}
		nesting := declaration{t.text}.nesting(0, false)
		if nesting < 0 && len(stack) > 1 {
			stack = stack[:len(stack)-1]
		}
		x.tokens, x.open = append(x.tokens, t), append(x.open, stack[len(stack)-1])
		if nesting > 0 {
			stack = append(stack, len(x.tokens)-1)
		}
	}
}

// at returns the text of a token; empty outside of the file.
func (x *fileScan) at(i int) string {
	if i < 0 || i >= len(x.tokens) {
		return ""
	}
	return x.tokens[i].text
}

// is reports whether a token is one of the words of a list.
func (x *fileScan) is(i int, words string) bool {
	return isListed(x.at(i), words)
}

// selected reports whether a token follows a dot, other than that of a spread.
func (x *fileScan) selected(i int) bool { return x.at(i-1) == "." && x.at(i-2) != "." }

func (x *fileScan) startsLine(i int) bool { return i == 0 || x.tokens[i-1].line < x.tokens[i].line }

func (x *fileScan) holderOf(i int) node {
	return x.holder(x.file, x.tokens[i].line, x.tokens[i].column)
}

func (x *fileScan) claimEdges() {
	add := func(p graph.Place, to node, typ graph.EdgeType, sure bool) {
		key := [2]uint32{p.Line, p.Column}
		c := x.claims[key]
		switch v := x.vertex[to]; {
		case !useEdges.Has(typ) && typ != graph.Implements:
		case x.ours[to]:
			likely := x.subject.ids[x.ids[to]] == link.Likely
			if c.weak = (!sure || !likely) && (!c.ours || c.weak); !c.ours || typ == graph.Calls {
				c.typ = typ
			}
			c.ours, x.used = true, x.used || likely
		case v == nil || v.Name == x.subject.Name:
			c.other = c.other || sure || !x.subject.member
		}
		x.claims[key] = c
	}
	for _, n := range append(slices.Clip(x.file.symbols), x.file.node) {
		for _, e := range x.out[n] {
			for _, s := range e.sites {
				add(siteOf(x.vertex[n], s), e.to, e.typ, e.resolution <= graph.OverloadSet ||
					x.vertex[e.to] == nil || !x.subject.member)
			}
			x.capped[n] = x.capped[n] || x.ours[e.to] && len(e.sites) >= graph.MaxSites
		}
	}
	for _, v := range x.variants {
		if v.Path == x.file.path {
			add(v.Place, v.to, v.typ, true)
		}
	}
}

// claimDefinitions finds the name within each definition that has it.
func (x *fileScan) claimDefinitions() {
	for _, n := range x.file.symbols {
		v := x.vertex[n]
		if v.Name != x.subject.Name {
			continue
		}
		i, _ := slices.BinarySearchFunc(x.tokens, placeOf(v), func(t token, p graph.Place) int {
			return byPlace(graph.Place{Path: p.Path, Line: t.line, Column: t.column}, p)
		})
		for start := i; i < len(x.tokens) && x.tokens[i].line <= v.Span.EndLine; i++ {
			t := x.tokens[i]
			key := [2]uint32{t.line, t.column}
			// Receivers and decorators come first, and may contain the name.
			if t.text != v.Name || x.open[i] >= start && x.at(x.open[i]) == "(" || x.at(i-1) == "@" {
				continue
			}
			c := x.claims[key]
			if x.ours[n] && !c.other {
				c.ours, c.definition = true, true
				x.renameComment(v)
			} else if !c.ours {
				c.other = true
			}
			x.claims[key] = c
			break
		}
	}
}

// renameComment adds the first word of a definition's comment, if that is its name.
func (x *fileScan) renameComment(v *graph.Vertex) {
	line := v.Span.Line
	for _, c := range slices.Backward(x.comments) {
		if c.line+1 != line || x.subject.newName == "" {
			continue
		}
		if line = c.line; strings.HasPrefix(c.text+" ", "// "+v.Name+" ") {
			x.sites = append(x.sites, Site{x.rev.Name, graph.Place{Path: v.Path, Line: c.line,
				Column: c.column + 3}, "its comment", x.subject.newName, roleComment, none})
			return
		}
	}
}

// classify decides on the name t, which is token i or a word within it.
func (x *fileScan) classify(i int, t token) {
	s := x.subject
	site := Site{Repo: x.rev.Name, Place: graph.Place{Path: x.file.path, Line: t.line,
		Column: t.column},
		holder: x.holderOf(i)}
	c, v := x.claims[[2]uint32{t.line, t.column}], related
	switch {
	case c.ours && !c.definition && x.callsLocal(i, c):
		return
	case c.ours && c.other:
		v, site.Evidence = uncertain, "may also refer to another symbol"
	case c.definition:
		site.Evidence, site.role = "definition", roleDefinition
	case c.ours && c.weak:
		v, site.Evidence = uncertain, resolvedByHeuristic
	case c.ours && x.rules.scopes.lacksImport(x, i):
		v, site.Evidence = uncertain, "the import that binds this name was not found"
	case c.ours:
		site.Evidence = x.shortName(site.holder) + " " + verb(c.typ) + " it"
		if c.typ == graph.CallReference {
			site.role = roleValue
		}
	case c.other:
		return
	case t.kind == tokenString:
		v, site.Evidence = x.rules.scopes.classifyString(x, i)
	default:
		v, site.Evidence = x.rules.scopes.classifyWord(x, i)
	}
	if site.Replacement = s.newName; v == related && s.newName != "" && t.kind == tokenWord &&
		!c.definition {
		if site.Replacement = x.rules.scopes.replacement(x, i); site.Replacement == "" {
			v, site.Evidence = uncertain, "may be a shorthand property"
		}
	}
	switch v {
	case related:
		x.sites = append(x.sites, site)
	case uncertain:
		x.doubt(site.Place, site.Evidence)
	}
}

// callsLocal reports whether a resolved call goes through a local variable that holds the subject
// and has its name.
func (x *fileScan) callsLocal(i int, c claim) bool {
	holder := x.holderOf(i)
	if c.typ != graph.Calls || x.selected(i) || x.at(i+1) != "(" || x.at(i-1) == "@" {
		return false
	}
	if x.subject.Kind == graph.Method {
		return x.rules.fileModules || x.rules.explicitReceiver && x.vertex[holder].Kind.Callable()
	}
	return x.rules.explicitReceiver && x.shadowed[holder] && x.vertex[holder].Kind.Callable() &&
		!x.subject.member
}

// findCaptures reports uses of the new name that the renamed sites could be confused with.
func (x *fileScan) findCaptures(sites []Site) {
	s := x.subject
	if s.member {
		return
	}
	bare, sameScope := map[node]bool{}, x.rules.importsPackages && x.inHomePackage()
	for i, t := range x.tokens {
		if t.text == s.Name && !x.selected(i) && slices.ContainsFunc(sites, func(s Site) bool {
			return s.Line == t.line && s.Column == t.column
		}) {
			bare[x.holderOf(i)] = true
		}
	}
	for i, t := range x.tokens {
		if t.text != s.newName || x.selected(i) || len(bare) == 0 && !sameScope {
			continue
		}
		// A local of another definition does no harm; anything at the top level does.
		h := x.holderOf(i)
		if v := x.vertex[h]; bare[h] || h == x.file.node || v.Name == s.newName && x.parent[h] == none ||
			v.Name != s.newName && !x.declaresLocal(h, s.newName) {
			x.plan.block("%s is already used at %s:%d", s.newName, x.file.path, t.line)
			return
		}
	}
}
