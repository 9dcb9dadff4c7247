package gateway

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"io"
	"net/http"

	"google.golang.org/protobuf/encoding/protojson"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
)

// resultLimit is the largest result in bytes. It is buffered, so that the status can tell whether
// it is whole.
const resultLimit = 32 << 20

// cypherRequest is the body of a query; cypherRequestSchema describes it.
type cypherRequest struct {
	Query      string          `json:"query"`
	Parameters map[string]any  `json:"parameters"`
	Options    json.RawMessage `json:"options"`
	ReadOnly   bool            `json:"read_only"`
	Objects    bool            `json:"objects"`
}

func (g *gateway) cypherRoutes() []*route {
	params := parametersOf((*queryv1.ExecuteRequest)(nil).ProtoReflect().Descriptor())
	for _, name := range []string{"request_id", "resume_token", "read_only"} {
		delete(params, name)
	}
	fromURL := func(w http.ResponseWriter, r *http.Request) error {
		req := &queryv1.ExecuteRequest{ReadOnly: true} // G4
		if err := params.decode(w, r, req); err != nil {
			return err
		}
		return g.query(w, r, req, false)
	}
	return []*route{
		{method: http.MethodGet, path: "/query", access: asCaller, serve: fromURL,
			summary: "Run a read-only Cypher query", describe: func(d *document, operation object) {
				operation["parameters"] = d.parameters(params)
				respond(operation, "200", d.cypherResult())
			}},
		{method: http.MethodPost, path: "/query", access: asCaller, serve: g.postQuery,
			bodyLimit: cypherLimit, summary: "Run a Cypher statement",
			describe: func(d *document, operation object) {
				operation["parameters"] = []object{{"name": "Idempotency-Key", "in": "header",
					"description": "A write that is sent again with the same key is applied once.",
					"schema":      typed("string")}}
				accept(operation, d.cypherRequest())
				respond(operation, "200", d.cypherResult())
			}},
		{method: http.MethodPost, path: "/explain", access: asCaller, serve: g.explain,
			bodyLimit: requestLimit, summary: "Get the plan of a Cypher statement without running it",
			describe: func(d *document, operation object) {
				accept(operation, d.message((*queryv1.ExplainRequest)(nil).ProtoReflect().Descriptor()))
				respond(operation, "200", record(object{"plan": typed("string")}, "plan"))
			}},
	}
}

func (g *gateway) explain(w http.ResponseWriter, r *http.Request) error {
	var req queryv1.ExplainRequest
	if err := decodeMessage(w, r, &req); err != nil {
		return err
	}
	plan, err := g.Client.Explain(r.Context(), req.GetQuery())
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, object{"plan": plan})
}

func (g *gateway) postQuery(w http.ResponseWriter, r *http.Request) error {
	body, err := readJSON(w, r)
	if err != nil {
		return err
	}
	req, objects, err := parseCypherRequest(body)
	if err != nil {
		return err
	}
	if key := r.Header.Get("Idempotency-Key"); key != "" {
		// The body and the token are part of the id, so a reused key cannot return another result.
		id := sha256.Sum256(append([]byte(key+"\n"+r.Header.Get("Authorization")+"\n"), body...))
		req.RequestId = id[:len(graph.TxnID{})]
	}
	return g.query(w, r, req, objects)
}

func parseCypherRequest(body []byte) (req *queryv1.ExecuteRequest, objects bool, err error) {
	var in cypherRequest
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	d.DisallowUnknownFields()
	if err := d.Decode(&in); err != nil {
		return nil, false, invalid("the body is not a valid query request: %.300s", err).
			WithRemedy(`send {"query": "MATCH ...", "parameters": {...}}`)
	}
	if _, err := d.Token(); err != io.EOF {
		return nil, false, invalid("the body has text after its JSON object")
	}
	req = &queryv1.ExecuteRequest{Query: in.Query, ReadOnly: in.ReadOnly,
		Options: &queryv1.ReadOptions{}, Parameters: map[string]*queryv1.Value{}}
	if len(in.Options) > 0 && string(in.Options) != "null" {
		if err := protojson.Unmarshal(in.Options, req.Options); err != nil {
			return nil, false, invalid("options: %.300s", err)
		}
	}
	for name, v := range in.Parameters {
		req.Parameters[name] = render.FromJSON(v)
	}
	return req, in.Objects, nil
}

func (g *gateway) query(w http.ResponseWriter, r *http.Request, req *queryv1.ExecuteRequest,
	objects bool) error {
	rows, err := g.Client.Query(r.Context(), req)
	if err != nil {
		return err
	}
	defer rows.Close()
	result := struct {
		Columns []string          `json:"columns"`
		Rows    []json.RawMessage `json:"rows"`
		Trailer render.Message    `json:"trailer"`
	}{Columns: append([]string{}, rows.Columns()...), Rows: []json.RawMessage{}}
	var size, reserved int64
	defer func() { g.buffered.Release(reserved) }()
	for row, err := range rows.All() {
		if err != nil {
			return err
		}
		encoded, err := json.Marshal(plainRow(result.Columns, row, objects))
		if err != nil {
			return err
		}
		size += int64(len(encoded))
		more := max(0, size-smallBody-reserved)
		if size > resultLimit || more > 0 && !g.buffered.TryAcquire(more) {
			// Not 429: a retry would repeat a write.
			return graph.Errorf(op, graph.KindLimit, "no room for a result of more than %d bytes; "+
				"any changes were committed", min(size, resultLimit)).WithReason(graph.ReasonRows).
				WithRemedy("add LIMIT, return fewer properties, or stream it over gRPC")
		}
		reserved += more
		result.Rows = append(result.Rows, encoded)
	}
	result.Trailer.Proto = rows.Trailer()
	return writeJSON(w, http.StatusOK, result)
}

func plainRow(columns []string, row []*queryv1.Value, asObject bool) any {
	if !asObject {
		return render.ListJSON(row)
	}
	out := make(object, len(row))
	for i, v := range row {
		out[columns[i]] = render.JSON(v)
	}
	return out
}
