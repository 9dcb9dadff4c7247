package gateway

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"github.com/grpc-ecosystem/grpc-gateway/v2/utilities"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// decoder fills a message from a request.
type decoder func(http.ResponseWriter, *http.Request, proto.Message) error

// readBody reads a whole body. It then lifts the read deadline, which would cancel the request.
func readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	body, err := io.ReadAll(r.Body)
	if tooLarge, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, withStatus(http.StatusRequestEntityTooLarge,
			invalid("the body is larger than %d bytes", tooLarge.Limit))
	} else if err != nil {
		return nil, invalid("cannot read the body: %w", err)
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // not every writer can
	return bytes.TrimPrefix(body, []byte("\uFEFF")), nil
}

// readJSON is readBody for a request that must have no query string, which would be ignored. Any
// content type is accepted, because curl's default is a form.
func readJSON(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	if r.URL.RawQuery != "" {
		return nil, invalid("POST takes its fields in a JSON body, not in the URL")
	}
	return readBody(w, r)
}

func decodeMessage(w http.ResponseWriter, r *http.Request, m proto.Message) error {
	body, err := readJSON(w, r)
	if err != nil {
		return err
	}
	if len(bytes.TrimSpace(body)) == 0 {
		return invalid("the body is empty").WithRemedy("send a JSON object")
	}
	if err := protojson.Unmarshal(body, m); err != nil {
		return invalid("the body is not a valid %s: %.300s", m.ProtoReflect().Descriptor().Name(), err)
	}
	return nil
}

// parameter is a field of a request as it is written in a query string.
type parameter struct {
	path  string // in the message, such as options.max_rows
	field protoreflect.FieldDescriptor
}

type parameters map[string]parameter

// parametersOf gives the fields of a request flat names: max_rows for options.max_rows, symbol and
// repo for ref, and from and from_repo for a reference named from.
func parametersOf(m protoreflect.MessageDescriptor) parameters {
	p := parameters{}
	p.add("", m)
	return p
}

func (p parameters) add(prefix string, m protoreflect.MessageDescriptor) {
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		name := string(f.Name())
		path := prefix + name
		switch {
		case f.Message() == nil && path == "options.mode":
			p["read_mode"] = parameter{path, f}
		case f.Message() == nil:
			p[name] = parameter{path, f}
		case f.Cardinality() == protoreflect.Repeated: // only a body can have these
		case f.Message().Name() == "SymbolRef" && name != "ref":
			p[name] = parameter{path + ".symbol", f.Message().Fields().ByName("symbol")}
			p[name+"_repo"] = parameter{path + ".repo", f.Message().Fields().ByName("repo")}
		default:
			p.add(path+".", f.Message())
		}
	}
}

func (p parameters) decode(_ http.ResponseWriter, r *http.Request, m proto.Message) error {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return invalid("the query string is malformed: %w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if err := p.set(m, name, query[name]); err != nil {
			return err
		}
	}
	return nil
}

func (p parameters) set(m proto.Message, name string, values []string) error {
	param, ok := p[name]
	if !ok {
		return invalid("unknown parameter %.100q", name).WithRemedy(
			"this route takes: %s", strings.Join(slices.Sorted(maps.Keys(p)), ", "))
	}
	for i, v := range values {
		if !utf8.ValidString(v) {
			return invalid("parameter %s is not UTF-8", name)
		}
		if e := param.field.Enum(); e != nil {
			names := enumNames(e)
			at := slices.Index(names, v)
			if at < 0 {
				return invalid("parameter %s must be one of %s", name, strings.Join(names, ", "))
			}
			values[i] = string(e.Values().Get(at).Name())
		}
	}
	err := runtime.PopulateQueryParameters(m, url.Values{param.path: values},
		&utilities.DoubleArray{})
	if err != nil {
		return invalid("parameter %s: %.300s", name, err)
	}
	return nil
}

// enumNames returns the values of an enumeration as a query string has them: strong for
// READ_MODE_STRONG.
func enumNames(e protoreflect.EnumDescriptor) []string {
	prefix := strings.TrimSuffix(string(e.Values().Get(0).Name()), "UNSPECIFIED")
	names := make([]string, e.Values().Len())
	for i := range names {
		names[i] = strings.ToLower(strings.TrimPrefix(string(e.Values().Get(i).Name()), prefix))
	}
	return names
}
