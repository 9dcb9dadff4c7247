package lang

// #include <stdlib.h>
// #include "treesitter.h"
import "C"

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"
	"unsafe"

	// The grammars and the library are linked from here; treesitter.c calls them.
	_ "github.com/smacker/go-tree-sitter"
	_ "github.com/smacker/go-tree-sitter/golang"
	_ "github.com/smacker/go-tree-sitter/java"
	_ "github.com/smacker/go-tree-sitter/javascript"
	_ "github.com/smacker/go-tree-sitter/python"
	_ "github.com/smacker/go-tree-sitter/typescript/tsx"
	_ "github.com/smacker/go-tree-sitter/typescript/typescript"

	"github.com/codegraphdb/codegraph/graph"
)

// Grammar numbers a tree-sitter grammar; treesitter.c has the same numbers.
type Grammar int

// The grammars.
const (
	Go Grammar = iota
	Python
	JavaScript
	TypeScript
	TSX
	Java
	grammars // count
)

var grammarOf = map[string]Grammar{"go": Go, "python": Python, "javascript": JavaScript,
	"typescript": TypeScript, "tsx": TSX}

const maxDepth = 1500 // levels of a syntax tree that are looked at

// What a symbol of a grammar can be; others are not seen in trees.
const (
	namedSymbol     = 0
	anonymousSymbol = 1
)

// tables map a grammar's symbols and fields to ours.
type tables struct {
	kinds  []C.uint16_t
	fields []C.uint8_t
}

// Parser parses files, one at a time. It is not safe for concurrent use.
type Parser struct {
	// Trees keeps the trees of all parsers that have it; nil keeps none.
	Trees Trees
	// Recent keeps the last ones of this parser, for texts that are edited; it goes before Trees.
	Recent *Recent

	limit  time.Duration
	nodes  []node // of a tree that was kept
	c      [grammars]*C.cg_parser
	tables [grammars]*tables
	own    map[*Syntax]*C.cg_parser
}

// NewParser returns a parser that spends at most limit of a processor's time on one file. Close it
// after use.
func NewParser(limit time.Duration) *Parser { return &Parser{limit: limit} }

// Close frees the parser's memory; trees that it made are gone.
func (p *Parser) Close() {
	for g, c := range p.c {
		C.cg_free(c)
		p.c[g] = nil
	}
	for _, c := range p.own {
		C.cg_free(c)
	}
	p.own = nil
}

// Parse returns the flat tree of src. It lives until the next parse.
func (p *Parser) Parse(ctx context.Context, g Grammar, src []byte) (*Tree, error) {
	var t *Tree
	var err error
	if p.Recent != nil {
		t, err = p.Recent.parse(ctx, p, g, src)
	} else {
		t, err = p.parseWhole(ctx, g, src)
	}
	if err != nil || !t.hasError || len(respellings[g]) == 0 {
		return t, err
	}
	return p.parseRespelled(ctx, g, t)
}

// parseWhole returns the tree of all of src, which Trees may have.
func (p *Parser) parseWhole(ctx context.Context, g Grammar, src []byte) (*Tree, error) {
	if p.Trees == nil {
		return p.parseBy(ctx, g, src)
	}
	key := treeKey(g, src)
	if packed := p.Trees.Get(key); packed != nil {
		if t := unpack(packed, src, p.nodes); t != nil {
			p.nodes = t.n
			return t, nil
		}
	}
	t, err := p.parseBy(ctx, g, src)
	if err == nil {
		p.Trees.Put(key, t.pack())
	}
	return t, err
}

func (p *Parser) parseBy(ctx context.Context, g Grammar, src []byte) (*Tree, error) {
	c, err := p.open(g)
	if err != nil {
		return nil, err
	}
	return p.parse(ctx, c, p.tables[g], src)
}

func (p *Parser) parse(ctx context.Context, c *C.cg_parser, t *tables, src []byte) (*Tree, error) {
	if err := p.run(ctx, c, src); err != nil {
		return nil, err
	}
	if !C.cg_flatten(c, &t.kinds[0], &t.fields[0], maxDepth) {
		return nil, graph.Errorf("lang.Parse", graph.KindLimit, "no memory for the syntax tree")
	}
	nodes := unsafe.Slice((*node)(unsafe.Pointer(c.nodes)), int(c.count))
	return &Tree{n: nodes, src: src, hasError: bool(c.has_error), tooDeep: bool(c.too_deep),
		meter: newMeter(len(nodes))}, nil
}

func (p *Parser) run(ctx context.Context, c *C.cg_parser, src []byte) error {
	const op = "lang.Parse"
	text := (*C.char)(unsafe.Pointer(unsafe.SliceData(src)))
	done := cancelable(ctx, (*uintptr)(unsafe.Pointer(&c.cancel)))
	was := C.cg_parse(c, text, C.uint32_t(len(src)), C.uint64_t(p.limit.Microseconds()))
	runtime.KeepAlive(src)
	if done(); ctx.Err() != nil {
		return ctx.Err()
	}
	switch was {
	case C.CG_LATE:
		return graph.Errorf(op, graph.KindDeadline, "parsing takes longer than %s", p.limit)
	case C.CG_FULL:
		return graph.Errorf(op, graph.KindLimit, "the syntax tree needs too much memory")
	case C.CG_REFUSED:
		return graph.Errorf(op, graph.KindInternal, "the library does not take the grammar")
	}
	return nil
}

// cancelable sets a flag when ctx ends, until done is called.
func cancelable(ctx context.Context, flag *uintptr) (done func()) {
	set := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		atomic.StoreUintptr(flag, 1)
		close(set)
	})
	return func() {
		if !stop() {
			<-set
			atomic.StoreUintptr(flag, 0)
		}
	}
}

// open returns the C parser of a grammar, made at its first use.
func (p *Parser) open(g Grammar) (*C.cg_parser, error) {
	if p.c[g] != nil {
		return p.c[g], nil
	}
	l := C.cg_language(C.int(g))
	c := C.cg_new(l)
	if c == nil {
		return nil, graph.Errorf("lang.Parse", graph.KindInternal, "grammar %d does not load", g)
	}
	p.c[g], p.tables[g] = c, newTables(g, l)
	return c, nil
}

// Bare parses src as tree-sitter comes and forgets the tree: what the speed of an extractor is
// measured against. It tells whether there was one; a language without a grammar has none.
func Bare(language string, src []byte) bool {
	g, ok := grammarOf[language]
	if !ok {
		return false
	}
	defer runtime.KeepAlive(src)
	text := (*C.char)(unsafe.Pointer(unsafe.SliceData(src)))
	return bool(C.cg_bare(C.cg_language(C.int(g)), text, C.uint32_t(len(src))))
}

func newTables(g Grammar, l *C.TSLanguage) *tables {
	t := &tables{make([]C.uint16_t, C.cg_symbol_count(l)), make([]C.uint8_t, C.cg_field_count(l)+1)}
	byName := map[string]Kind{}
	for i, name := range kindNames {
		byName[name] = KError + Kind(i)
	}
	byName["line_comment"], byName["block_comment"] = KComment, KComment
	for s := range t.kinds {
		name := C.GoString(C.cg_symbol_name(l, C.uint16_t(s)))
		switch C.cg_symbol_type(l, C.uint16_t(s)) {
		case namedSymbol:
			t.kinds[s] = C.uint16_t(KOther)
			if k, ok := byName[name]; ok {
				t.kinds[s] = C.uint16_t(k)
			}
		case anonymousSymbol:
			if g != Go && g != Java { // their tokens tell nothing that the tree does not
				t.kinds[s] = C.uint16_t(byName["'"+name]) // 0, left out, if nobody asks for it
			}
		}
	}
	for f := 1; f < len(t.fields); f++ {
		name := C.GoString(C.cg_field_name(l, C.uint16_t(f)))
		for i, known := range fieldNames {
			if known == name {
				t.fields[f] = C.uint8_t(i)
			}
		}
	}
	return t
}
