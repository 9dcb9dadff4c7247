package query

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/analysis"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/value"
)

// analysisOptions are the entries of an analysis procedure's options.
type analysisOptions struct {
	analysis.DeadCodeRequest
	level         analysis.Level
	numbers       map[string]int
	minSimilarity float64
}

// analysisRows runs an analysis and returns the rows to yield.
type analysisRows func(context.Context, *analysis.Session, *analysisOptions) ([][]any, error)

// analysisProcedure takes a repository and options; those besides path and tests are listed.
func analysisProcedure(name, options string, rows analysisRows, out ...check.Field) builtin {
	in := []check.Field{field("repo", check.String), field("options", check.Map)}
	return procedureOf(name, 0, in, out, func(c *call, p *ProcedureCall) error {
		o, err := parseAnalysisOptions(p.Args, strings.Fields("path tests "+options))
		if err != nil {
			return err
		}
		var result [][]any
		err = c.analyze(p.Ctx, o.Repo, func(ctx context.Context, s *analysis.Session) error {
			result, err = rows(ctx, s, o)
			return err
		})
		for i := 0; err == nil && i < len(result); i++ {
			err = p.Yield(result[i]...)
		}
		return err
	})
}

func analysisProcedures() []builtin {
	node, text := field("node", check.Vertex), func(name string) check.Field {
		return field(name, check.String)
	}
	integer := func(name string) check.Field { return field(name, check.Integer) }
	return []builtin{
		analysisProcedure("cg.deadCode", "exported entryPoints", deadCodeRows,
			node, field("certain", check.Boolean), text("evidence")),
		analysisProcedure("cg.cycles", "level", cycleRows,
			field("members", check.List), field("breaks", check.List)),
		analysisProcedure("cg.hotspots", "limit", hotspotRows, node, field("score", check.Float),
			integer("callers"), field("centrality", check.Float), field("tested", check.Boolean)),
		analysisProcedure("cg.clones", "minLines minSimilarity", cloneRows, integer("group"), node,
			field("exact", check.Boolean), field("similarity", check.Float)),
		analysisProcedure("cg.architecture", "depth", architectureRows, text("package"),
			integer("community"), integer("files"), integer("symbols"), integer("fanIn"),
			field("dependencies", check.List)),
	}
}

func parseAnalysisOptions(args []any, allowed []string) (*analysisOptions, error) {
	o := &analysisOptions{numbers: map[string]int{}}
	args = append(slices.Clone(args), nil, nil)
	repo, isText := args[0].(string)
	options, isMap := args[1].(map[string]any)
	if !isText && args[0] != nil || !isMap && args[1] != nil {
		return nil, value.Errorf(value.TypeError, value.InvalidArgumentType,
			"an analysis takes a repository's name and a map of options")
	}
	o.Repo = repo
	for _, name := range slices.Sorted(maps.Keys(options)) {
		if !slices.Contains(allowed, name) {
			return nil, value.Errorf(value.ArgumentError, value.InvalidArgumentValue,
				"unknown option %.100q; the options are %s", name, strings.Join(allowed, ", "))
		}
		if want := o.set(name, options[name]); want != "" && options[name] != nil {
			return nil, value.Errorf(value.ArgumentError, value.InvalidArgumentValue,
				"option %s must be %s", name, want)
		}
	}
	return o, nil
}

// set applies an option, or says what it must be.
func (o *analysisOptions) set(name string, v any) (want string) {
	var ok bool
	n, isInteger := v.(int64)
	switch want = "a boolean"; name {
	case "tests":
		o.Tests, ok = v.(bool)
	case "exported":
		o.IncludeExported, ok = v.(bool)
	case "path":
		o.Paths, ok = stringList(v)
		want = "a string or a list of strings"
	case "entryPoints":
		o.EntryPoints, ok = stringList(v)
		want = "a string or a list of strings"
	case "level":
		text, _ := v.(string)
		o.level = analysis.Level(slices.Index([]string{"package", "file", "function"}, text) + 1)
		ok, want = o.level != 0, "'package', 'file' or 'function'"
	case "minSimilarity":
		if o.minSimilarity, ok = v.(float64); isInteger {
			o.minSimilarity, ok = float64(n), true
		}
		want = "a number"
	default:
		o.numbers[name], ok, want = int(n), n > 0, "a positive integer"
	}
	if ok {
		return ""
	}
	return want
}

func deadCodeRows(ctx context.Context, s *analysis.Session, o *analysisOptions) (
	rows [][]any, err error) {
	found, err := s.DeadCode(ctx, o.DeadCodeRequest)
	for _, d := range found {
		rows = append(rows, []any{s.Reader.Vertex(d.Symbol.ID), d.Certain, d.Evidence})
	}
	return rows, err
}

func dependencyMap(d analysis.Dependency) map[string]any {
	return map[string]any{"from": d.From, "to": d.To, "references": int64(d.References),
		"path": d.Site.Path, "line": int64(d.Site.Line), "evidence": d.Evidence}
}

func cycleRows(ctx context.Context, s *analysis.Session, o *analysisOptions) (
	rows [][]any, err error) {
	found, err := s.Cycles(ctx, o.Scope, o.level)
	for _, cycle := range found {
		var members, breaks []any
		for _, name := range cycle.Members {
			members = append(members, name)
		}
		for _, d := range cycle.Breaks {
			breaks = append(breaks, dependencyMap(d))
		}
		rows = append(rows, []any{members, breaks})
	}
	return rows, err
}

func hotspotRows(ctx context.Context, s *analysis.Session, o *analysisOptions) (
	rows [][]any, err error) {
	found, err := s.Hotspots(ctx, o.Scope, o.numbers["limit"])
	for _, h := range found {
		rows = append(rows, []any{s.Reader.Vertex(h.Symbol.ID), h.Score, int64(h.Callers),
			h.Centrality, h.Tested})
	}
	return rows, err
}

func cloneRows(ctx context.Context, s *analysis.Session, o *analysisOptions) (
	rows [][]any, err error) {
	found, err := s.Clones(ctx, analysis.CloneRequest{Scope: o.Scope, MinLines: o.numbers["minLines"],
		MinSimilarity: o.minSimilarity})
	for i, group := range found {
		for _, symbol := range group.Symbols {
			rows = append(rows, []any{int64(i + 1), s.Reader.Vertex(symbol.ID), group.Exact,
				group.Similarity})
		}
	}
	return rows, err
}

func architectureRows(ctx context.Context, s *analysis.Session, o *analysisOptions) (
	rows [][]any, err error) {
	packages, dependencies, err := s.Architecture(ctx, o.Scope, o.numbers["depth"])
	from := map[string][]any{}
	for _, d := range dependencies {
		from[d.From] = append(from[d.From], dependencyMap(d))
	}
	for _, p := range packages {
		rows = append(rows, []any{p.Path, int64(p.Community), int64(p.Files), int64(p.Symbols),
			int64(p.FanIn), append([]any{}, from[p.Path]...)})
	}
	return rows, err
}
