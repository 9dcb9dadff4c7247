package query

import (
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/search"
	"github.com/codegraphdb/codegraph/query/value"
)

func searchProcedures() []builtin {
	limit, options := field("limit", check.Integer), field("options", check.Map)
	out := []check.Field{field("node", check.Vertex), field("score", check.Float)}
	byText := procedureOf("cg.search", 1, []check.Field{field("text", check.String), limit, options},
		out, callSearch)
	byText.OnRequest = 1 // a bare CALL cg.search has always had the one column node
	return []builtin{byText, procedureOf("cg.similar", 1,
		[]check.Field{field("symbol", check.Vertex|check.String), limit, options}, out, callSimilar)}
}

// callSearch searches by name, unless it is given options or several words.
func callSearch(c *call, p *ProcedureCall) error {
	limit, err := number(p, 1, DefaultSearchRows, c.r.Limits().MaxRows)
	text, ok := p.Args[0].(string)
	if err != nil || !ok {
		return err
	}
	if len(p.Args) > 2 && p.Args[2] != nil {
		return c.yieldRanked(p, &RankedRequest{Text: text, Limit: limit})
	}
	if len(strings.Fields(text)) > 1 {
		err := c.yieldRanked(p, &RankedRequest{Text: text, Limit: min(limit, search.MaxResults)})
		if graph.ReasonOf(err) != graph.ReasonNotEnabled {
			return err
		}
		gap := Gap{Cause: GapNotIndexed, Detail: "searched by name only: " + err.Error()}
		if !slices.Contains(c.gaps, gap) {
			c.gaps = append(c.gaps, gap)
		}
	}
	found, err := c.search(p.Ctx, SearchRequest{Text: text, Limit: limit}, 0)
	if err != nil {
		return err
	}
	for _, v := range found {
		if err := p.Yield(v, nil); err != nil {
			return err
		}
	}
	return nil
}

func callSimilar(c *call, p *ProcedureCall) error {
	limit, err := number(p, 1, DefaultRankedRows, search.MaxResults)
	if err != nil {
		return err
	}
	v, err := c.argument(p, 0)
	if err != nil || v == nil {
		return err
	}
	return c.yieldRanked(p, &RankedRequest{SimilarTo: &Ref{Symbol: v.ID.String()}, Limit: limit})
}

func (c *call) yieldRanked(p *ProcedureCall, req *RankedRequest) error {
	if len(p.Args) > 2 && p.Args[2] != nil {
		options, ok := p.Args[2].(map[string]any)
		if !ok {
			return value.Errorf(value.TypeError, value.InvalidArgumentType,
				"search options are a map, not %s", value.KindOf(p.Args[2]))
		}
		for _, name := range slices.Sorted(maps.Keys(options)) {
			if err := req.setOption(name, options[name]); err != nil {
				return err
			}
		}
	}
	hits, vertices, err := c.rank(p.Ctx, req)
	if err != nil {
		return err
	}
	for i, v := range vertices {
		if err := p.Yield(v, hits[i].Score.Total); err != nil {
			return err
		}
	}
	return nil
}

var (
	searchModes = map[string]search.Mode{"hybrid": search.Hybrid, "text": search.Text,
		"semantic": search.Semantic}
	accuracies = map[string]shardsearch.Accuracy{"high": shardsearch.AccuracyHigh,
		"exact": shardsearch.AccuracyExact, "fast": shardsearch.AccuracyFast}
)

// setOption applies one entry of a procedure's options. Null leaves the default.
func (req *RankedRequest) setOption(name string, v any) error {
	f, want := &req.Filter, "a string or a list of strings"
	text, ok := v.(string)
	switch name {
	case "mode":
		req.Mode, ok = searchModes[strings.ToLower(text)]
		want = "'hybrid', 'text' or 'semantic'"
	case "accuracy":
		req.Accuracy, ok = accuracies[strings.ToLower(text)]
		want = "'high', 'exact' or 'fast'"
	case "repo":
		f.Repo, want = text, "a string"
	case "language":
		f.Languages, ok = stringList(v)
	case "kind":
		f.Kinds, ok = stringList(v)
	case "path":
		f.Paths, ok = stringList(v)
	case "near":
		if node, isNode := v.(*value.Vertex); isNode {
			text, ok = node.ID.String(), true
		}
		if want = "a node or a string"; ok {
			f.Near = &Ref{Symbol: text}
		}
	case "hops":
		hops, _ := v.(int64)
		f.Hops, ok, want = int(hops), hops > 0, "a positive integer"
	default:
		return value.Errorf(value.ArgumentError, value.InvalidArgumentValue, "unknown search option "+
			"%.100q; the options are mode, accuracy, repo, language, kind, path, near and hops", name)
	}
	if !ok && v != nil {
		return value.Errorf(value.ArgumentError, value.InvalidArgumentValue,
			"search option %s must be %s", name, want)
	}
	return nil
}

func stringList(v any) (out []string, ok bool) {
	list, ok := v.([]any)
	if !ok {
		list = []any{v}
	}
	for _, item := range list {
		text, ok := item.(string)
		if !ok {
			return nil, false
		}
		out = append(out, text)
	}
	return out, true
}
