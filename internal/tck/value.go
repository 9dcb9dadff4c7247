package main

import (
	"fmt"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query/value"
)

// valueOf returns what a client got as the value that querytest/tck compares.
func valueOf(v *queryv1.Value) (any, error) {
	switch k := v.GetKind().(type) {
	case nil, *queryv1.Value_NullValue:
		return nil, nil
	case *queryv1.Value_BoolValue:
		return k.BoolValue, nil
	case *queryv1.Value_IntValue:
		return k.IntValue, nil
	case *queryv1.Value_FloatValue:
		return k.FloatValue, nil
	case *queryv1.Value_StringValue:
		return k.StringValue, nil
	case *queryv1.Value_TemporalValue:
		return wire.ParseTemporal(k.TemporalValue)
	case *queryv1.Value_ListValue:
		out := make([]any, len(k.ListValue.GetValues()))
		for i, x := range k.ListValue.GetValues() {
			var err error
			if out[i], err = valueOf(x); err != nil {
				return nil, err
			}
		}
		return out, nil
	case *queryv1.Value_MapValue:
		return mapOf(k.MapValue.GetEntries())
	case *queryv1.Value_SymbolValue:
		return vertexOf(k.SymbolValue)
	case *queryv1.Value_EdgeValue:
		return edgeOf(k.EdgeValue)
	case *queryv1.Value_PathValue:
		return pathOf(k.PathValue)
	}
	return nil, fmt.Errorf("the cluster gave a %T", v.GetKind())
}

func mapOf(entries map[string]*queryv1.Value) (map[string]any, error) {
	out := make(map[string]any, len(entries))
	for name, v := range entries {
		var err error
		if out[name], err = valueOf(v); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func vertexOf(s *queryv1.Symbol) (*value.Vertex, error) {
	props, err := mapOf(s.GetProperties())
	id, ok := graph.ParseVertexID(s.GetId())
	if !ok {
		return nil, fmt.Errorf("%q is no id of a vertex", s.GetId())
	}
	return &value.Vertex{ID: id, Labels: s.GetLabels(), Properties: props}, err
}

func edgeOf(e *queryv1.Edge) (*value.Edge, error) {
	props, err := mapOf(e.GetProperties())
	out := &value.Edge{Type: e.GetType(), Properties: props}
	copy(out.ID[:], e.GetId())
	from, ok := graph.ParseVertexID(e.GetSourceId())
	to, also := graph.ParseVertexID(e.GetTargetId())
	if !ok || !also {
		return nil, fmt.Errorf("an edge leads from %q to %q", e.GetSourceId(), e.GetTargetId())
	}
	out.From, out.To = &value.Vertex{ID: from}, &value.Vertex{ID: to}
	return out, err
}

func pathOf(p *queryv1.PathValue) (*value.Path, error) {
	out := &value.Path{}
	for _, s := range p.GetSymbols() {
		v, err := vertexOf(s)
		if err != nil {
			return nil, err
		}
		out.Vertices = append(out.Vertices, v)
	}
	for _, x := range p.GetEdges() {
		e, err := edgeOf(x)
		if err != nil {
			return nil, err
		}
		out.Edges = append(out.Edges, e)
	}
	return out, nil
}
