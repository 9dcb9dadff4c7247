package queries

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/moment"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/analysis"
)

// AnalysisServer serves AnalysisService under the admission control and limits of a Server.
type AnalysisServer struct {
	queryv1.UnimplementedAnalysisServiceServer
	Queries *Server
}

const (
	defaultAnalysisRows = 10_000
	// analysisBytes is the room for a response's lists, within the limit on messages.
	analysisBytes = 14 << 20
)

// analysisCall is one request of AnalysisService.
type analysisCall struct {
	*question
	maxRows  int // as requested
	bytes    int // of the lists so far
	gaps     []query.Gap
	readings []*Reading // of other snapshots
}

// serve admits a request, runs it, and completes its trailer.
func (s *AnalysisServer) serve(ctx context.Context, req request,
	run func(context.Context, *analysisCall) (*query.Trailer, error)) (*queryv1.Trailer, error) {
	o := &queryv1.ReadOptions{}
	proto.Merge(o, req.GetOptions())
	if o.GetPageSize() != 0 || o.GetPageToken() != "" {
		return nil, graph.Errorf("query.Analyze", graph.KindInvalid, "analyses have no pages").
			WithRemedy("use max_rows")
	}
	o.AllowPartial = false
	q, ctx, err := s.Queries.ask(ctx, req, o)
	if err != nil {
		return nil, err
	}
	defer q.close()
	c := &analysisCall{question: q, maxRows: int(o.GetMaxRows())}
	defer func() {
		for _, r := range c.readings {
			r.Close()
		}
	}()
	t, err := run(ctx, c)
	if err != nil {
		return nil, failed(ctx, err)
	}
	t.Gaps, t.Complete = append(t.Gaps, c.gaps...), t.Complete && len(c.gaps) == 0
	return q.trailer(t), nil
}

// analyze is serve for a request that needs a session.
func (s *AnalysisServer) analyze(ctx context.Context, req request, repo string,
	run func(context.Context, *analysisCall, *analysis.Session) error) (*queryv1.Trailer, error) {
	return s.serve(ctx, req, func(ctx context.Context, c *analysisCall) (*query.Trailer, error) {
		return c.env.Analyze(ctx, repo, func(ctx context.Context, session *analysis.Session) error {
			return run(ctx, c, session)
		})
	})
}

// limited converts as much of a list as the limits allow, and reports the rest as a gap.
func limited[In any, Out proto.Message](c *analysisCall, noun string, in []In,
	convert func(In) Out) (out []Out) {
	for _, item := range in {
		m := convert(item)
		if !c.admit(m, len(out), len(in), noun) {
			break
		}
		out = append(out, m)
	}
	return out
}

// admit reports whether item i of a list fits.
func (c *analysisCall) admit(m proto.Message, i, total int, noun string) bool {
	const framing = 6
	size := proto.Size(m) + framing
	if i < cmp.Or(c.maxRows, defaultAnalysisRows) && c.bytes+size <= analysisBytes {
		c.bytes += size
		return true
	}
	c.gaps = append(c.gaps, query.Gap{Cause: query.GapLimit, Count: uint64(total - i),
		Partial: c.maxRows == 0 || i < c.maxRows, Detail: fmt.Sprintf("%d of %d %s", i, total, noun)})
	return false
}

// state opens the snapshot that a commit, timestamp or time names; the request's own if it is
// empty.
func (c *analysisCall) state(ctx context.Context, repo, name string) (analysis.State, error) {
	if name == "" {
		return c.env.State(ctx), nil
	}
	at := moment.Parse(name)
	o := &queryv1.ReadOptions{AsOf: uint64(at.At), AsOfCommit: at.Commit}
	if at.At == 0 {
		if o.AsOfRepo = cmp.Or(at.Repo, repo); at.Commit == "" {
			return analysis.State{}, graph.Errorf("query.Analyze", graph.KindInvalid,
				"%.100q names no commit", name)
		}
	}
	r, err := c.server.Cluster.Open(ctx, o)
	if err != nil {
		return analysis.State{}, err
	}
	c.readings = append(c.readings, r)
	return (&query.Env{Source: r.Source, Snapshot: r.Snapshot, Index: r.Index}).State(ctx), nil
}

func scopeOf(s *queryv1.AnalysisScope) analysis.Scope {
	return analysis.Scope{Repo: s.GetRepo(), Paths: s.GetPaths(), Tests: s.GetIncludeTests()}
}

// FindDeadCode implements AnalysisService.
func (s *AnalysisServer) FindDeadCode(ctx context.Context, req *queryv1.FindDeadCodeRequest) (
	resp *queryv1.FindDeadCodeResponse, err error) {
	resp, scope := &queryv1.FindDeadCodeResponse{}, scopeOf(req.GetScope())
	resp.Trailer, err = s.analyze(ctx, req, scope.Repo,
		func(ctx context.Context, c *analysisCall, session *analysis.Session) error {
			found, err := session.DeadCode(ctx, analysis.DeadCodeRequest{Scope: scope,
				CertainOnly: req.GetCertainOnly(), IncludeExported: req.GetIncludeExported(),
				EntryPoints: req.GetEntryPoints()})
			resp.Symbols = limited(c, "symbols", found, wire.DeadSymbol)
			return err
		})
	return resp, err
}

// FindCycles implements AnalysisService.
func (s *AnalysisServer) FindCycles(ctx context.Context, req *queryv1.FindCyclesRequest) (
	resp *queryv1.FindCyclesResponse, err error) {
	if queryv1.CycleLevel_name[int32(req.GetLevel())] == "" {
		return nil, graph.Errorf("query.Analyze", graph.KindInvalid, "unknown level %d", req.GetLevel())
	}
	resp, scope := &queryv1.FindCyclesResponse{}, scopeOf(req.GetScope())
	resp.Trailer, err = s.analyze(ctx, req, scope.Repo,
		func(ctx context.Context, c *analysisCall, session *analysis.Session) error {
			found, err := session.Cycles(ctx, scope, analysis.Level(req.GetLevel()))
			resp.Cycles = limited(c, "cycles", found, wire.Cycle)
			return err
		})
	return resp, err
}

// FindHotspots implements AnalysisService.
func (s *AnalysisServer) FindHotspots(ctx context.Context, req *queryv1.FindHotspotsRequest) (
	resp *queryv1.FindHotspotsResponse, err error) {
	resp, scope := &queryv1.FindHotspotsResponse{}, scopeOf(req.GetScope())
	resp.Trailer, err = s.analyze(ctx, req, scope.Repo,
		func(ctx context.Context, c *analysisCall, session *analysis.Session) error {
			found, err := session.Hotspots(ctx, scope, c.maxRows)
			resp.Hotspots = limited(c, "hotspots", found, wire.Hotspot)
			return err
		})
	return resp, err
}

// FindClones implements AnalysisService.
func (s *AnalysisServer) FindClones(ctx context.Context, req *queryv1.FindClonesRequest) (
	resp *queryv1.FindClonesResponse, err error) {
	resp, scope := &queryv1.FindClonesResponse{}, scopeOf(req.GetScope())
	resp.Trailer, err = s.analyze(ctx, req, scope.Repo,
		func(ctx context.Context, c *analysisCall, session *analysis.Session) error {
			found, err := session.Clones(ctx, analysis.CloneRequest{Scope: scope,
				MinLines: int(req.GetMinLines()), MinSimilarity: req.GetMinSimilarity()})
			resp.Groups = limited(c, "groups", found, wire.CloneGroup)
			return err
		})
	return resp, err
}

// GetArchitecture implements AnalysisService.
func (s *AnalysisServer) GetArchitecture(ctx context.Context, req *queryv1.GetArchitectureRequest) (
	resp *queryv1.GetArchitectureResponse, err error) {
	resp, scope := &queryv1.GetArchitectureResponse{}, scopeOf(req.GetScope())
	resp.Trailer, err = s.analyze(ctx, req, scope.Repo,
		func(ctx context.Context, c *analysisCall, session *analysis.Session) error {
			packages, dependencies, err := session.Architecture(ctx, scope, int(req.GetDepth()))
			resp.Packages = limited(c, "packages", packages, wire.Package)
			resp.Dependencies = limited(c, "dependencies", dependencies, wire.Dependency)
			return err
		})
	return resp, err
}

// DiffRevisions implements AnalysisService.
func (s *AnalysisServer) DiffRevisions(ctx context.Context, req *queryv1.DiffRevisionsRequest) (
	resp *queryv1.DiffRevisionsResponse, err error) {
	if req.GetBase() == "" {
		return nil, graph.Errorf("query.Analyze", graph.KindInvalid, "the base revision is empty")
	}
	resp = &queryv1.DiffRevisionsResponse{}
	repo := cmp.Or(req.GetRepo(), moment.Parse(req.GetBase()).Repo)
	resp.Trailer, err = s.analyze(ctx, req, repo,
		func(ctx context.Context, c *analysisCall, session *analysis.Session) error {
			base, err := c.state(ctx, repo, req.GetBase())
			if err != nil {
				return err
			}
			repo := cmp.Or(repo, base.RepoAt(req.GetBase()))
			head, err := c.state(ctx, repo, req.GetHead())
			if err != nil {
				return err
			}
			d, err := session.Diff(ctx, repo, base, head, req.GetBreakingOnly())
			if err != nil {
				return err
			}
			resp.Base, resp.Head = wire.Revision(d.Base), wire.Revision(d.Head)
			resp.Breaking = limited(c, "breaking changes", d.Breaking, wire.BreakingChange)
			resp.Symbols = limited(c, "symbols", d.Symbols, wire.SymbolChange)
			resp.Edges = limited(c, "edges", d.Edges, wire.EdgeChange)
			return nil
		})
	return resp, err
}

func (c *analysisCall) checkRequest(ctx context.Context, req *queryv1.CheckChangeRequest) (
	out analysis.CheckRequest, err error) {
	out = analysis.CheckRequest{Repo: req.GetRepo(), Now: time.Now(),
		Rules: wire.Each(req.GetRules(), wire.ParseRule)}
	for _, f := range req.GetFiles() {
		out.Files = append(out.Files, analysis.ChangedFile{Path: f.GetPath(), Facts: f.GetFacts(),
			Source: string(f.GetSource())})
	}
	for _, e := range req.GetExceptions() {
		out.Exceptions = append(out.Exceptions, analysis.Exception{Rule: e.GetRule(), Path: e.GetPath(),
			Symbol: e.GetSymbol(), Reason: e.GetReason(), Expires: e.GetExpires()})
	}
	if out.Base, err = c.state(ctx, out.Repo, req.GetBase()); err != nil || req.GetHead() == "" {
		return out, err
	}
	head, err := c.state(ctx, out.Repo, req.GetHead())
	out.Head = &head
	return out, err
}

// CheckChange implements AnalysisService.
func (s *AnalysisServer) CheckChange(ctx context.Context, req *queryv1.CheckChangeRequest) (
	resp *queryv1.CheckChangeResponse, err error) {
	resp = &queryv1.CheckChangeResponse{}
	resp.Trailer, err = s.serve(ctx, req, func(ctx context.Context, c *analysisCall) (
		*query.Trailer, error) {
		change, err := c.checkRequest(ctx, req)
		if err != nil {
			return nil, err
		}
		result, t, err := c.env.CheckChange(ctx, change)
		if err != nil {
			return nil, err
		}
		resp.Passed, resp.Base, resp.Warnings = result.Passed, wire.Revision(result.Base), result.Warnings
		for _, r := range result.Rules {
			resp.Rules = append(resp.Rules, &queryv1.RuleResult{Id: r.ID, Error: r.Error,
				Status:     queryv1.RuleStatus(r.Status),
				Violations: limited(c, "violations of "+r.ID, r.Violations, wire.Violation)})
		}
		resp.Breaking = limited(c, "breaking changes", result.Breaking, wire.BreakingChange)
		resp.Tests = limited(c, "tests", result.Tests, wire.Affected)
		resp.Symbols = limited(c, "changed symbols", result.Symbols, wire.SymbolChange)
		resp.Affected = limited(c, "affected symbols", result.Affected, wire.Affected)
		if len(resp.Affected) < len(result.Affected) { // the most distant ones decide nothing
			c.gaps[len(c.gaps)-1].Partial = false
		}
		return t, nil
	})
	return resp, err
}

// PlanRefactoring implements AnalysisService.
func (s *AnalysisServer) PlanRefactoring(ctx context.Context, req *queryv1.PlanRefactoringRequest) (
	resp *queryv1.PlanRefactoringResponse, err error) {
	if queryv1.Refactoring_name[int32(req.GetRefactoring())] == "" {
		return nil, graph.Errorf("query.Analyze", graph.KindInvalid, "unknown refactoring %d",
			req.GetRefactoring())
	}
	resp = &queryv1.PlanRefactoringResponse{}
	resp.Trailer, err = s.serve(ctx, req, func(ctx context.Context, c *analysisCall) (
		*query.Trailer, error) {
		p, t, err := c.env.PlanRefactoring(ctx, refFromAPI(req.GetRef()),
			analysis.Refactoring(req.GetRefactoring()), req.GetTo())
		if err != nil {
			return nil, err
		}
		resp.Symbol, resp.Blockers, resp.Rollback = wire.Symbol(p.Symbol), p.Blockers, p.Rollback
		resp.Risk, resp.RiskReasons = p.Risk, p.Reasons
		for _, step := range p.Steps {
			resp.Steps = append(resp.Steps, &queryv1.PlanStep{Repo: step.Repo, Action: step.Action,
				Sites: limited(c, "sites", step.Sites, wire.PlanSite)})
		}
		resp.Uncertain = limited(c, "uncertain sites", p.Uncertain, wire.PlanSite)
		resp.Files = limited(c, "files", p.Files, wire.FileDigest)
		resp.Tests = limited(c, "tests", p.Tests, wire.Affected)
		return t, nil
	})
	return resp, err
}
