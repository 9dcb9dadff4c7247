package tools

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/render"
)

const relationKinds = "callers, callees, implementations, bases, references, members or tests"

// edges are the relations that are one step along some edge types.
var edges = map[string]struct {
	direction queryv1.Direction
	types     []string
}{
	"implementations": {queryv1.Direction_DIRECTION_IN,
		[]string{"IMPLEMENTS", "EXTENDS", "OVERRIDES"}},
	"bases": {queryv1.Direction_DIRECTION_OUT,
		[]string{"IMPLEMENTS", "EXTENDS", "OVERRIDES", "EMBEDS"}},
	"references": {queryv1.Direction_DIRECTION_IN, []string{"CALLS", "REFERENCES", "INSTANTIATES",
		"USES_TYPE", "CALL_REFERENCE", "EMBEDS", "IMPORTS", "HANDLES"}},
	"members": {queryv1.Direction_DIRECTION_OUT, []string{"CONTAINS"}},
	"tests": {queryv1.Direction_DIRECTION_IN,
		[]string{"TESTS", "CALLS", "INSTANTIATES", "CALL_REFERENCE", "REFERENCES"}},
}

type symbolInput struct {
	Symbol string `json:"symbol" jsonschema:"Type.method, a qualified name or path:line"`
	Repo   string `json:"repo,omitempty" jsonschema:"the repository that defines it"`
	paging
}

func (in symbolInput) ref() *queryv1.SymbolRef {
	return &queryv1.SymbolRef{Symbol: in.Symbol, Repo: in.Repo}
}

type relationsInput struct {
	Kind string `json:"kind,omitempty" jsonschema:"one of those in the description; default callers"`
	symbolInput
}

func relations(ctx context.Context, r *result, in relationsInput) error {
	kind := cmp.Or(in.Kind, "callers")
	s, list, err := r.relations(ctx, kind, in.ref())
	if err != nil {
		return err
	}
	r.line("%s (%d) of %s:", kind, len(list), r.symbol(s))
	for _, rel := range list {
		r.relation(rel)
	}
	return nil
}

// relationList is the response of Callers, Callees and Neighbors.
type relationList interface {
	GetSymbol() *queryv1.Symbol
	GetRelations() []*queryv1.Relation
	GetTrailer() *queryv1.Trailer
}

func (r *result) relations(ctx context.Context, kind string, ref *queryv1.SymbolRef) (
	_ *queryv1.Symbol, _ []*queryv1.Relation, err error) {
	var resp relationList
	options := r.options(maxRows)
	switch step, known := edges[kind]; {
	case kind == "callers":
		resp, err = r.client.Callers(ctx, &queryv1.CallersRequest{Ref: ref, Options: options})
	case kind == "callees":
		resp, err = r.client.Callees(ctx, &queryv1.CalleesRequest{Ref: ref, Options: options})
	case known:
		resp, err = r.client.Neighbors(ctx, &queryv1.NeighborsRequest{Ref: ref, Options: options,
			Types: step.types, Direction: step.direction})
	default:
		return nil, nil, invalid("unknown kind %.50q", kind).WithRemedy("use %s", relationKinds)
	}
	if err != nil {
		return nil, nil, err
	}
	r.observe(kind, resp.GetTrailer())
	list := resp.GetRelations()
	if kind == "tests" {
		list = testsAmong(list)
	}
	return resp.GetSymbol(), list, nil
}

// testsAmong returns each symbol of a test file once. This is narrower than the test selection of
// cgctl check, which also follows unresolved calls and code that runs on import, to any depth.
func testsAmong(list []*queryv1.Relation) []*queryv1.Relation {
	seen := map[string]bool{}
	return slices.DeleteFunc(list, func(rel *queryv1.Relation) bool {
		s := rel.GetSymbol()
		repeated := seen[s.GetId()]
		seen[s.GetId()] = true
		return repeated || !s.GetTest()
	})
}

// relation writes a related symbol, the lines of the edge, and its resolution unless that is exact.
func (r *result) relation(rel *queryv1.Relation) {
	const shownSites = 3
	text, e := r.symbol(rel.GetSymbol()), rel.GetEdge()
	if sites := e.GetSites(); len(sites) > 0 && e.GetType() != "CONTAINS" {
		var lines []string
		for _, site := range sites[:min(len(sites), shownSites)] {
			lines = append(lines, strconv.Itoa(int(site.GetLine())))
		}
		if text += ", at line " + strings.Join(lines, ","); int(e.GetCount()) > len(lines) {
			text += ",..."
		}
	}
	if resolution := e.GetResolution(); resolution != "" && resolution != "exact" {
		text += " (" + resolution + ")"
	}
	r.line("  %s", text)
}

type impactInput struct {
	Depth int `json:"depth,omitempty" jsonschema:"hops to follow, default 3, at most 20"`
	symbolInput
}

func impact(ctx context.Context, r *result, in impactInput) error {
	depth := cmp.Or(in.Depth, 3)
	if depth < 1 || depth > 20 {
		return invalid("depth must be from 1 to 20")
	}
	resp, err := r.client.Impact(ctx, &queryv1.ImpactRequest{Ref: in.ref(), MaxDepth: uint32(depth),
		Options: r.options(maxRows)})
	if err != nil {
		return err
	}
	r.observe("", resp.GetTrailer())
	all := resp.GetRelations()
	tests := testsAmong(slices.Clone(all))
	r.line("%d symbols within %d hops depend on %s; %d are tests, listed last", len(all), depth,
		r.symbol(resp.GetSymbol()), len(tests))
	distance := uint32(0)
	for _, rel := range all {
		if rel.GetSymbol().GetTest() {
			continue
		}
		if rel.GetDepth() != distance {
			distance = rel.GetDepth()
			r.line("distance %d:", distance)
		}
		r.relation(rel)
	}
	r.line("tests (%d):", len(tests))
	for _, rel := range tests {
		r.line("  %s", r.symbol(rel.GetSymbol()))
	}
	return nil
}

type pathInput struct {
	From string `json:"from" jsonschema:"the calling symbol"`
	To   string `json:"to" jsonschema:"the called symbol"`
	paging
}

func findPath(ctx context.Context, r *result, in pathInput) error {
	const maxDepth = 20
	resp, err := r.client.FindPath(ctx, &queryv1.FindPathRequest{Options: r.options(0),
		From: &queryv1.SymbolRef{Symbol: in.From}, To: &queryv1.SymbolRef{Symbol: in.To},
		MaxDepth: maxDepth})
	if err != nil {
		return err
	}
	r.observe("", resp.GetTrailer())
	if !resp.GetFound() {
		r.line("no chain of up to %d resolved calls", maxDepth)
	}
	for i, s := range resp.GetPath().GetSymbols() {
		r.line("%s", r.symbol(s))
		if steps := resp.GetPath().GetEdges(); i < len(steps) {
			r.line("  calls, at %s:", render.Sites(steps[i]))
		}
	}
	return nil
}
