package tck

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/codegraphdb/codegraph/query/value"
)

// parseCell reads a value as tables write it:
//
//	null true 1 1.0 NaN 'text' [1, 2] {a: 1} (:A {a: 1}) [:T {a: 1}] <(:A)-[:T]->(:B)>
func parseCell(text string) (v any, err error) {
	c := &cell{rest: strings.TrimSpace(text)}
	defer func() {
		switch p := recover().(type) {
		case nil:
		case cellError:
			err = fmt.Errorf("the cell %s cannot be read: %s", text, string(p))
		default:
			panic(p)
		}
	}()
	v = c.value()
	if c.skip(); c.rest != "" {
		c.fail("a value ends before " + c.rest)
	}
	return v, nil
}

// cell is what is left of the text. Its methods leave through cellError.
type cell struct {
	rest     string
	vertices uint64 // identities given so far, by which the direction of a path's edges is told
}

type cellError string

func (c *cell) fail(what string) { panic(cellError(what)) }

func (c *cell) skip() { c.rest = strings.TrimLeftFunc(c.rest, unicode.IsSpace) }

// take reads a token if it comes next.
func (c *cell) take(token string) bool {
	c.skip()
	rest, ok := strings.CutPrefix(c.rest, token)
	if ok {
		c.rest = rest
	}
	return ok
}

func (c *cell) must(token string) {
	if !c.take(token) {
		c.fail(fmt.Sprintf("%q is missing before %q", token, c.rest))
	}
}

func (c *cell) value() any {
	c.skip()
	switch {
	case strings.HasPrefix(c.rest, "[:"):
		return c.edge()
	case c.take("["):
		return c.list()
	case strings.HasPrefix(c.rest, "{"):
		return c.properties()
	case strings.HasPrefix(c.rest, "("):
		return c.vertex()
	case c.take("<"):
		return c.path()
	case c.take("'"):
		return c.text()
	}
	return c.word()
}

func (c *cell) list() any {
	out := []any{}
	for !c.take("]") {
		if len(out) > 0 {
			c.must(",")
		}
		out = append(out, c.value())
	}
	return out
}

func (c *cell) properties() map[string]any {
	out := map[string]any{}
	if !c.take("{") {
		return out
	}
	for !c.take("}") {
		if len(out) > 0 {
			c.must(",")
		}
		key := c.name()
		c.must(":")
		out[key] = c.value()
	}
	return out
}

// name reads a label, a type or a key.
func (c *cell) name() string {
	if c.take("`") {
		name, rest, _ := strings.Cut(c.rest, "`")
		c.rest = rest
		return name
	}
	end := strings.IndexFunc(c.rest, func(r rune) bool {
		return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
	if end == 0 || c.rest == "" {
		c.fail(fmt.Sprintf("a name is missing before %q", c.rest))
	}
	if end < 0 {
		end = len(c.rest)
	}
	name := c.rest[:end]
	c.rest = c.rest[end:]
	return name
}

func (c *cell) vertex() *value.Vertex {
	c.vertices++
	v := &value.Vertex{}
	binary.BigEndian.PutUint64(v.ID[:], c.vertices)
	c.must("(")
	for c.take(":") {
		v.Labels = append(v.Labels, c.name())
	}
	v.Properties = c.properties()
	c.must(")")
	return v
}

func (c *cell) edge() *value.Edge {
	c.must("[:")
	e := &value.Edge{Type: c.name(), Properties: c.properties()}
	c.must("]")
	return e
}

func (c *cell) path() any {
	p := &value.Path{Vertices: []*value.Vertex{c.vertex()}}
	for !c.take(">") {
		back := c.take("<-")
		if !back {
			c.must("-")
		}
		e := c.edge()
		if back {
			c.must("-")
		} else {
			c.must("->")
		}
		e.From, e.To = p.Vertices[len(p.Vertices)-1], c.vertex()
		p.Vertices = append(p.Vertices, e.To)
		if back {
			e.From, e.To = e.To, e.From
		}
		p.Edges = append(p.Edges, e)
	}
	return p
}

// text reads a string after its opening quote.
func (c *cell) text() any {
	var b strings.Builder
	escaped := false
	for i, r := range c.rest {
		switch {
		case escaped:
			b.WriteString(unescape(r))
			escaped = false
		case r == '\\':
			escaped = true
		case r == '\'':
			c.rest = c.rest[i+1:]
			return b.String()
		default:
			b.WriteRune(r)
		}
	}
	c.fail("a string does not end")
	return nil
}

func unescape(r rune) string {
	switch r {
	case 'n':
		return "\n"
	case 't':
		return "\t"
	case 'r':
		return "\r"
	}
	return string(r)
}

// word reads a number, a boolean, null or NaN.
func (c *cell) word() any {
	end := strings.IndexAny(c.rest, ",]}) \t")
	if end < 0 {
		end = len(c.rest)
	}
	word := c.rest[:end]
	c.rest = c.rest[end:]
	switch word {
	case "null":
		return nil
	case "true", "false":
		return word == "true"
	}
	if n, err := strconv.ParseInt(word, 10, 64); err == nil {
		return n
	}
	f, err := strconv.ParseFloat(word, 64)
	if err != nil {
		c.fail(fmt.Sprintf("%q is no value", word))
	}
	return f
}

// textOf writes a value so that equal ones have one text. Where the order of lists does not count,
// their elements are sorted.
func textOf(v any, anyOrder bool) string {
	if anyOrder {
		v = sortLists(v)
	}
	return value.Text(v)
}

func sortLists(v any) any {
	switch v := v.(type) {
	case []any:
		out := make([]any, len(v))
		for i, x := range v {
			out[i] = sortLists(x)
		}
		slices.SortFunc(out, func(a, b any) int { return strings.Compare(value.Text(a), value.Text(b)) })
		return out
	case map[string]any:
		out := map[string]any{}
		for k, x := range v {
			out[k] = sortLists(x)
		}
		return out
	}
	return v
}
