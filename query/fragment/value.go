package fragment

import (
	"maps"
	"math"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/wire"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/temporal"
	"github.com/codegraphdb/codegraph/query/value"
)

// A value is a tag and what stands beside it here.
const (
	tagNull      = iota
	tagBool      // byte
	tagInt       // varint
	tagFloat     // 8 bytes
	tagString    // n bytes
	tagList      // n value*
	tagMap       // n (string value)*
	tagInstant   // kind day nano offset zone
	tagDuration  // months days seconds nanos
	tagVertex    // id
	tagDescribed // graph.Vertex: the first time in a reply, if the shard has read it
	tagEdge      // graph.Adjacency of its source
)

const (
	mostBytes = 8 << 20 // of a request or a reply
	deepest   = 64      // lists in lists
)

type encoder struct {
	wire.Encoder
	described map[graph.VertexID]bool
	unfit     bool
}

func (e *encoder) done() ([]byte, error) {
	if e.unfit || len(e.B) > mostBytes {
		return nil, Refuse("values are too large or too deep to be sent")
	}
	return e.B, nil
}

func (e *encoder) ints(list ...int64) {
	for _, n := range list {
		e.Uint(uint64(n))
	}
}

func (e *encoder) list(values []any, depth int) {
	e.Uint(uint64(len(values)))
	for i := 0; i < len(values) && !e.unfit; i++ {
		e.value(values[i], depth+1)
	}
}

func (e *encoder) value(v any, depth int) {
	if e.unfit = e.unfit || depth > deepest || len(e.B) > mostBytes; e.unfit {
		return
	}
	switch v := v.(type) {
	case nil:
		e.Byte(tagNull)
	case bool:
		e.Byte(tagBool)
		e.Bool(v)
	case int64:
		e.ints(tagInt, v)
	case float64:
		e.Byte(tagFloat)
		e.U64(math.Float64bits(v))
	case string:
		e.Byte(tagString)
		e.String(v)
	case []any:
		e.Byte(tagList)
		e.list(v, depth)
	case map[string]any:
		e.ints(tagMap, int64(len(v)))
		for _, name := range slices.Sorted(maps.Keys(v)) {
			e.String(name)
			e.value(v[name], depth+1)
		}
	case temporal.Instant:
		i := value.Store(v).(graph.Instant)
		e.ints(tagInstant, int64(i.Kind), i.Day, i.Nano, i.Offset)
		e.String(i.Zone)
	case temporal.Duration:
		e.ints(tagDuration, v.Months, v.Days, v.Seconds, v.Nanos)
	case *value.Vertex:
		e.vertex(v)
	case *value.Edge:
		h, _ := read.EdgeOf(v)
		e.B = graph.AppendAdjacency(append(e.B, tagEdge),
			&graph.Adjacency{Vertex: h.Src.ID, Edges: []graph.HalfEdge{h.Half()}})
	default:
		e.unfit = true
	}
}

func (e *encoder) vertex(v *value.Vertex) {
	if h, _ := read.VertexOf(v); h.Props != nil && !e.described[v.ID] {
		e.described[v.ID] = true
		e.B = graph.AppendVertex(append(e.B, tagDescribed), h.Props)
		return
	}
	e.Byte(tagVertex)
	e.Raw(v.ID[:])
}

type decoder struct {
	wire.Decoder
	env    *value.Env
	reader *read.Reader // nil where there are no vertices and edges
}

func (d *decoder) done(what string) error {
	if d.Bad || len(d.B) > 0 {
		return graph.Errorf(op, graph.KindCorrupt, "a %s of another node is malformed", what)
	}
	return nil
}

func (d *decoder) int() int64 { return int64(d.Uint()) }

// count reads a number that is not negative.
func (d *decoder) count() int64 {
	n := d.int()
	if n < 0 {
		d.Fail()
	}
	return n
}

func (d *decoder) list(depth int) []any {
	n := d.Count(1)
	out := make([]any, 0, min(n, read.BatchRows))
	for len(out) < n && !d.Bad {
		out = append(out, d.value(depth+1))
	}
	return out
}

func (d *decoder) value(depth int) any {
	if depth > deepest {
		d.Fail()
	}
	switch tag := d.Byte(); tag {
	case tagNull:
		return nil
	case tagBool:
		return d.Bool()
	case tagInt:
		return d.int()
	case tagFloat:
		return math.Float64frombits(d.U64())
	case tagString:
		return d.String()
	case tagList:
		return d.list(depth)
	case tagMap:
		out := map[string]any{}
		for n := d.Count(2); n > 0 && !d.Bad; n-- {
			name := d.String()
			out[name] = d.value(depth + 1)
		}
		return out
	case tagInstant:
		i := graph.Instant{Kind: d.Byte(), Day: d.int(), Nano: d.int(), Offset: d.int(),
			Zone: d.String()}
		if i.Kind > uint8(temporal.LocalTime) {
			d.Fail()
		}
		return d.env.Load(i)
	case tagDuration:
		return temporal.Duration{Months: d.int(), Days: d.int(), Seconds: d.int(), Nanos: d.int()}
	default:
		return d.element(tag)
	}
}

// element reads a vertex or an edge.
func (d *decoder) element(tag byte) any {
	switch r := d.reader; {
	case r == nil:
	case tag == tagVertex:
		var id graph.VertexID
		copy(id[:], d.Take(uint64(len(id))))
		return &r.Vertex(id).Vertex
	case tag == tagDescribed:
		if p, rest, err := graph.TakeVertex(d.B); err == nil {
			v := r.Vertex(p.ID)
			if d.B = rest; v.Props == nil {
				r.SetProps(v, p, false)
			}
			return &v.Vertex
		}
	case tag == tagEdge:
		if a, rest, err := graph.TakeAdjacency(d.B); err == nil && len(a.Edges) == 1 {
			d.B = rest
			return &read.HoldEdge(r.Vertex(a.Vertex), r.Vertex(a.Edges[0].Other), &a.Edges[0]).Edge
		}
	}
	d.Fail()
	return nil
}
