package gateway

import (
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// object is a JSON object.
type object = map[string]any

// document collects the schemas that the operations of an OpenAPI 3.0 document refer to.
type document struct{ schemas object }

var errorStatuses = map[string]string{
	"400": "The request is invalid, or a symbol is ambiguous.",
	"401": "The token or signature is missing or invalid.",
	"403": "The caller lacks a role, or the Host or Origin is not allowed.",
	"404": "The symbol, repository or revision does not exist.",
	"409": "The request conflicts with the current state.",
	"413": "The body is too large.",
	"422": "The query exceeded its row, edge or memory limit.",
	"429": "Too many requests; see Retry-After.",
	"499": "The query was cancelled.",
	"500": "Internal error, or the outcome of a write is unknown.",
	"503": "The cluster is unavailable; see Retry-After.",
	"504": "The deadline passed.",
	"507": "A disk is full.",
}

func (g *gateway) openAPI() http.Handler {
	built := sync.OnceValue(g.describe)
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = writeJSON(w, http.StatusOK, built()) // it always marshals
	})
}

func (g *gateway) describe() object {
	d := &document{schemas: object{}}
	paths := map[string]object{}
	for _, rt := range g.routes {
		if rt.summary == "" {
			continue
		}
		if paths[rt.path] == nil {
			paths[rt.path] = object{}
		}
		paths[rt.path][strings.ToLower(rt.method)] = d.operation(rt)
	}
	responses := object{}
	for status, text := range errorStatuses {
		responses[status] = object{"description": text, "content": content(ref("Error"))}
	}
	d.schemas["Error"] = d.errorSchema()
	return object{"openapi": "3.0.3", "paths": paths,
		"info": object{"title": "codegraph", "version": g.Version,
			"description": "64-bit integers are strings, except in the rows of a Cypher result."},
		"security": []object{{"bearer": []string{}}},
		"components": object{"schemas": d.schemas, "responses": responses,
			"securitySchemes": object{"bearer": object{"type": "http", "scheme": "bearer"}}}}
}

func (d *document) operation(rt *route) object {
	words := strings.FieldsFunc(strings.TrimPrefix(rt.path, "/api/v1/"),
		func(r rune) bool { return r == '/' || r == '-' })
	responses := object{}
	for status := range errorStatuses {
		responses[status] = object{"$ref": "#/components/responses/" + status}
	}
	operation := object{"summary": rt.summary, "tags": words[:1], "responses": responses,
		"operationId": strings.ToLower(rt.method) + "_" + strings.Join(words, "_")}
	switch {
	case rt.describe != nil:
		rt.describe(d, operation)
		return operation
	case rt.method == http.MethodGet:
		operation["parameters"] = d.parameters(parametersOf(rt.request))
	default:
		accept(operation, d.message(rt.request))
	}
	respond(operation, "200", d.message(rt.response))
	return operation
}

func (d *document) parameters(params parameters) []object {
	out := []object{}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		f := params[name].field
		schema := d.field(f)
		if f.Enum() != nil {
			schema = object{"type": "string", "enum": enumNames(f.Enum())}
		}
		out = append(out, object{"name": name, "in": "query", "schema": schema,
			"required": name == "symbol" || name == "query"})
	}
	return out
}

func (d *document) message(m protoreflect.MessageDescriptor) object {
	name := strings.TrimPrefix(string(m.FullName()), string(m.ParentFile().Package())+".")
	if _, known := d.schemas[name]; !known {
		properties := object{}
		d.schemas[name] = record(properties) // first, because messages may contain themselves
		for i := range m.Fields().Len() {
			f := m.Fields().Get(i)
			properties[string(f.Name())] = d.field(f)
		}
	}
	return ref(name)
}

func (d *document) field(f protoreflect.FieldDescriptor) object {
	switch {
	case f.IsMap():
		return object{"type": "object", "additionalProperties": d.single(f.MapValue())}
	case f.IsList():
		return list(d.single(f))
	}
	return d.single(f)
}

func (d *document) single(f protoreflect.FieldDescriptor) object {
	switch f.Kind() {
	case protoreflect.MessageKind:
		return d.message(f.Message())
	case protoreflect.EnumKind:
		var names []string
		for i := range f.Enum().Values().Len() {
			names = append(names, string(f.Enum().Values().Get(i).Name()))
		}
		return object{"type": "string", "enum": names}
	case protoreflect.BoolKind:
		return typed("boolean")
	case protoreflect.StringKind:
		return typed("string")
	case protoreflect.BytesKind:
		return object{"type": "string", "format": "byte"}
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		return typed("number")
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return object{"type": "integer", "minimum": 0, "maximum": uint32(math.MaxUint32)}
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return object{"type": "string", "format": "uint64", "pattern": "^[0-9]{1,20}$"}
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		return object{"type": "string", "format": "int64", "pattern": "^-?[0-9]{1,19}$"}
	}
	return object{"type": "integer", "format": "int32"}
}

func (d *document) cypherRequest() object {
	schema := record(object{"query": typed("string"), "parameters": typed("object"),
		"options":   d.message((*queryv1.ReadOptions)(nil).ProtoReflect().Descriptor()),
		"read_only": object{"type": "boolean", "description": "Refuse a statement that writes."},
		"objects":   object{"type": "boolean", "description": "Return rows as objects, not arrays."},
	}, "query")
	schema["example"] = object{"query": "MATCH (f:Function) RETURN f.name LIMIT $n",
		"parameters": object{"n": 3}}
	return schema
}

func (d *document) cypherResult() object {
	value := object{"nullable": true}
	return record(object{"columns": list(typed("string")),
		"rows":    list(object{"oneOf": []object{list(value), typed("object")}}),
		"trailer": d.message((*queryv1.Trailer)(nil).ProtoReflect().Descriptor()),
	}, "columns", "rows", "trailer")
}

func (d *document) jobs() object {
	job := d.message((*adminv1.Job)(nil).ProtoReflect().Descriptor())
	return record(object{"jobs": list(job)}, "jobs")
}

func (d *document) errorSchema() object {
	text := typed("string")
	symbol := d.message((*queryv1.Symbol)(nil).ProtoReflect().Descriptor())
	return record(object{"error": record(object{"kind": text, "reason": text, "message": text,
		"remedy": text, "line": typed("integer"), "column": typed("integer"), "rendered": text,
		"candidates": list(symbol)}, "kind", "message")}, "error")
}

func accept(operation, schema object) {
	operation["requestBody"] = object{"required": true, "content": content(schema)}
}

func respond(operation object, status string, schema object) {
	operation["responses"].(object)[status] = object{"description": "Success.",
		"content": content(schema)}
}

func record(properties object, required ...string) object {
	schema := object{"type": "object", "properties": properties}
	if len(required) > 0 {
		schema["required"] = required
	}
	return schema
}

func content(schema object) object { return object{"application/json": object{"schema": schema}} }
func ref(name string) object       { return object{"$ref": "#/components/schemas/" + name} }
func list(items object) object     { return object{"type": "array", "items": items} }
func typed(name string) object     { return object{"type": name} }
