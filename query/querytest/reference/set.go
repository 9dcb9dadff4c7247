package reference

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// set assigns the items one after the other. What is to be set on null is left out.
func (x *run) set(items []ast.SetItem, r row) error {
	for i := range items {
		it := &items[i]
		var err error
		switch target := it.Target.(type) {
		case *ast.HasLabels:
			err = x.changeLabels(target, r, setLabels)
		case *ast.Property:
			err = x.setProperty(target.Of, &ast.String{Value: target.Key.Text}, it.Value, r)
		case *ast.Index:
			err = x.setProperty(target.Of, target.Key, it.Value, r)
		default:
			err = x.setAll(it, r)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (x *run) setProperty(target, key, to ast.Expr, r row) error {
	of, err := x.eval(target, scope{row: r})
	if err != nil || of == nil {
		return err
	}
	v, err := x.evalAll([]ast.Expr{key, to}, scope{row: r})
	if err != nil {
		return err
	}
	name, err := value.PropertyKey(v[0])
	if err != nil {
		return err
	}
	props, err := stored(of)
	if err != nil {
		return err
	}
	return assign(props, map[string]any{name: v[1]})
}

// setAll is v = value and v += value.
func (x *run) setAll(it *ast.SetItem, r row) error {
	of, err := x.eval(it.Target, scope{row: r})
	if err != nil || of == nil {
		return err
	}
	v, err := x.eval(it.Value, scope{row: r})
	if err != nil {
		return err
	}
	m, err := propertiesOf(v)
	if err != nil {
		return err
	}
	m = maps.Clone(m) // it may be the very map that is cleared now
	props, err := stored(of)
	if err != nil {
		return err
	}
	if !it.Add {
		clear(props)
	}
	return assign(props, m)
}

// removeItems is REMOVE.
func (x *run) removeItems(items []ast.Expr, r row) error {
	for _, it := range items {
		var err error
		switch it := it.(type) {
		case *ast.Property:
			err = x.setProperty(it.Of, &ast.String{Value: it.Key.Text}, &ast.Null{}, r)
		case *ast.Index:
			err = x.setProperty(it.Of, it.Key, &ast.Null{}, r)
		case *ast.HasLabels:
			err = x.changeLabels(it, r, func(v *value.Vertex, labels []string) {
				v.Labels = slices.DeleteFunc(v.Labels, func(l string) bool {
					return slices.Contains(labels, l)
				})
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (x *run) changeLabels(e *ast.HasLabels, r row, change func(*value.Vertex, []string)) error {
	v, err := x.eval(e.Of, scope{row: r})
	if v == nil || err != nil {
		return err
	}
	vertex, ok := v.(*value.Vertex)
	if !ok {
		return value.Errorf(value.TypeError, value.InvalidArgumentType,
			"only nodes have labels that can be changed, not %s", value.KindOf(v))
	}
	names, err := x.labelList(&e.Labels, r)
	change(vertex, names)
	return err
}

// stored is the map in which the graph keeps the properties of a vertex or an edge.
func stored(of any) (map[string]any, error) {
	deleted, props := false, map[string]any(nil)
	switch of := of.(type) {
	case *value.Vertex:
		deleted, props = of.Deleted, of.Properties
	case *value.Edge:
		deleted, props = of.Deleted, of.Properties
	default:
		return nil, value.Errorf(value.TypeError, value.InvalidArgumentType,
			"only nodes and relationships have properties that can be set, not %s", value.KindOf(of))
	}
	if deleted {
		return nil, value.Errorf(value.EntityNotFound, value.DeletedEntityAccess,
			"this query has deleted what it wants to set properties of")
	}
	return props, nil
}

// propertiesOf is what can stand on the right of SET v = ...: a map, or what carries properties.
func propertiesOf(v any) (map[string]any, error) {
	switch v := v.(type) {
	case map[string]any:
		return v, nil
	case *value.Vertex:
		return v.Properties, nil
	case *value.Edge:
		return v.Properties, nil
	}
	return nil, value.Errorf(value.TypeError, value.InvalidArgumentType,
		"properties come from a map, a node or a relationship, not from %s", value.KindOf(v))
}

// assign writes into props; null removes.
func assign(props, from map[string]any) error {
	for _, k := range slices.Sorted(maps.Keys(from)) {
		v := from[k]
		if v == nil {
			delete(props, k)
			continue
		}
		if err := value.Storable(k, v); err != nil {
			return err
		}
		props[k] = v
	}
	return nil
}
