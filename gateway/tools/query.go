package tools

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/render"
)

type searchInput struct {
	Query    string `json:"query" jsonschema:"a name, part of one, or a description"`
	Repo     string `json:"repo,omitempty"`
	Kind     string `json:"kind,omitempty" jsonschema:"a label such as Function, Method or Class"`
	Language string `json:"language,omitempty"`
	Path     string `json:"path,omitempty" jsonschema:"a file, directory or glob"`
	Limit    int    `json:"limit,omitempty" jsonschema:"default 20, at most 1000"`
	paging
}

func search(ctx context.Context, r *result, in searchInput) error {
	limit := cmp.Or(in.Limit, 20)
	if limit < 1 || limit > 1000 {
		return invalid("limit must be from 1 to 1000")
	}
	filter := &queryv1.SearchFilter{Repo: in.Repo,
		Languages: strings.Fields(strings.ToLower(in.Language))}
	if in.Kind != "" {
		filter.Kinds = []string{render.Label(in.Kind)}
	}
	if in.Path != "" {
		filter.Paths = []string{in.Path}
	}
	resp, err := r.client.Search(ctx, &queryv1.SearchRequest{Text: in.Query, Filter: filter,
		Options: r.options(limit)})
	if err != nil {
		return err
	}
	r.observe("", resp.GetTrailer())
	r.line("%d matches, best first:", len(resp.GetSymbols()))
	for _, s := range resp.GetSymbols() {
		signature := strings.Join(strings.Fields(s.GetSignature()), " ")
		r.line("%s", strings.TrimSpace(r.symbol(s)+" "+clip(signature, 120)))
	}
	return nil
}

type cypherInput struct {
	Query      string         `json:"query"`
	Parameters map[string]any `json:"parameters,omitempty" jsonschema:"values of $name"`
	paging
}

func cypher(ctx context.Context, r *result, in cypherInput) error {
	// Decode again with exact numbers: LIMIT $n needs an integer.
	encoded, _ := json.Marshal(in.Parameters) // it was decoded from JSON
	d := json.NewDecoder(bytes.NewReader(encoded))
	d.UseNumber()
	var parameters map[string]any
	if err := d.Decode(&parameters); err != nil {
		return invalid("parameters: %w", err)
	}
	rows, err := r.client.Query(ctx, &queryv1.ExecuteRequest{Query: in.Query, ReadOnly: true,
		Parameters: render.FromJSON(parameters).GetMapValue().GetEntries(),
		Options:    r.options(maxRows)})
	if err != nil {
		return err
	}
	defer rows.Close()
	r.line("%s", strings.Join(rows.Columns(), " | "))
	count := 0
	for row, err := range rows.All() {
		if err != nil {
			return err
		}
		if r.text.Len() > maxText {
			return invalid("the result is larger than %d MiB", maxText>>20).WithRemedy("add LIMIT")
		}
		cells := make([]string, len(row))
		for i, v := range row {
			cells[i] = render.Value(v)
		}
		r.line("%s", strings.Join(cells, " | "))
		count++
	}
	r.line("(%d rows)", count)
	for _, w := range rows.Trailer().GetWarnings() {
		r.line("warning: %s %s", w.GetMessage(), w.GetHint())
	}
	r.observe("", rows.Trailer())
	return nil
}

const maxText = 8 << 20

// schema is the part of docs/SCHEMA.md that most queries need.
const schema = `labels: Function Method Constructor (all :Callable); Class Struct Interface Enum ` +
	`TypeAlias (all :Type); Field Variable Constant EnumMember (with the former, all :Symbol); ` +
	`Repository Directory File Package Module Endpoint ExternalSymbol UnresolvedRef
edge types: CALLS CALL_REFERENCE INSTANTIATES REFERENCES USES_TYPE CONTAINS IMPORTS DEPENDS_ON ` +
	`EXTENDS IMPLEMENTS OVERRIDES EMBEDS HANDLES TESTS UNRESOLVED_CALL
vertex properties: name qualified_name kind repo path line end_line language signature doc ` +
	`exported test generated loc complexity cognitive arity body_hash method route
edge properties: resolution confidence count line
example: MATCH (a)-[:CALLS]->(f:Callable) RETURN f.name, f.path, f.line, count(a) AS callers ` +
	`ORDER BY callers DESC LIMIT 10
`

func overview(ctx context.Context, r *result, _ paging) error {
	resp, err := r.client.Repositories(ctx, "")
	if err != nil {
		return err
	}
	r.text.WriteString(schema)
	r.line("repositories (%d):", len(resp.GetRepositories()))
	for _, repo := range resp.GetRepositories() {
		r.line("  %s@%s: %d files, %d lines, %d unresolved references", repo.GetName(),
			prefix(repo.GetRevision(), 12), repo.GetFiles(), repo.GetLines(), repo.GetUnresolved())
	}
	return nil
}
