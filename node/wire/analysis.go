package wire

import (
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/analysis"
)

// Each converts the items of a list.
func Each[In, Out any](in []In, convert func(In) Out) []Out {
	out := make([]Out, len(in))
	for i, item := range in {
		out[i] = convert(item)
	}
	return out
}

func site(p graph.Place) *queryv1.Site {
	if p.Path == "" {
		return nil
	}
	return &queryv1.Site{Path: p.Path, Line: p.Line, Column: p.Column}
}

// Revision converts a revision.
func Revision(r *query.Revision) *queryv1.RevisionRef {
	return &queryv1.RevisionRef{Repo: r.Name, Revision: r.Revision, Timestamp: uint64(r.Timestamp)}
}

// DeadSymbol converts an unreachable definition.
func DeadSymbol(d analysis.DeadSymbol) *queryv1.DeadSymbol {
	return &queryv1.DeadSymbol{Symbol: Symbol(d.Symbol), Certain: d.Certain, Evidence: d.Evidence}
}

// Dependency converts a dependency.
func Dependency(d analysis.Dependency) *queryv1.Dependency {
	return &queryv1.Dependency{From: d.From, To: d.To, References: uint32(d.References),
		Site: site(d.Site), Evidence: d.Evidence}
}

// Cycle converts a cycle.
func Cycle(c analysis.Cycle) *queryv1.Cycle {
	return &queryv1.Cycle{Members: c.Members, Breaks: Each(c.Breaks, Dependency)}
}

// Hotspot converts a hotspot.
func Hotspot(h analysis.Hotspot) *queryv1.Hotspot {
	return &queryv1.Hotspot{Symbol: Symbol(h.Symbol), Score: h.Score, Complexity: h.Symbol.Complexity,
		Callers: uint32(h.Callers), Centrality: h.Centrality, Tested: h.Tested}
}

// CloneGroup converts a group of clones.
func CloneGroup(g analysis.CloneGroup) *queryv1.CloneGroup {
	return &queryv1.CloneGroup{Symbols: Symbols(g.Symbols), Exact: g.Exact, Similarity: g.Similarity,
		DuplicatedLines: uint32(g.DuplicatedLines)}
}

// Package converts the summary of a package.
func Package(p analysis.Package) *queryv1.PackageSummary {
	return &queryv1.PackageSummary{Path: p.Path, Files: uint32(p.Files), Symbols: uint32(p.Symbols),
		FanIn: uint32(p.FanIn), FanOut: uint32(p.FanOut), Community: uint32(p.Community)}
}

// SymbolChange converts a changed symbol.
func SymbolChange(c analysis.SymbolChange) *queryv1.SymbolChange {
	return &queryv1.SymbolChange{Kind: queryv1.ChangeKind(c.Kind), Symbol: Symbol(c.Symbol),
		Aspects: c.Aspects, OldSignature: c.OldSignature}
}

// EdgeChange converts a changed edge.
func EdgeChange(c analysis.EdgeChange) *queryv1.EdgeChange {
	return &queryv1.EdgeChange{Kind: queryv1.ChangeKind(c.Kind), Type: c.Type.String(), From: c.From,
		To: c.To, Site: site(c.Site)}
}

// BreakingChange converts a breaking change with its first users.
func BreakingChange(b analysis.BreakingChange) *queryv1.BreakingChange {
	const maxUsers = 100
	return &queryv1.BreakingChange{Symbol: Symbol(b.Symbol), Reason: b.Reason,
		TotalUsers: uint32(len(b.Users)),
		Users: Each(b.Users[:min(len(b.Users), maxUsers)], func(u analysis.Usage) *queryv1.Usage {
			return &queryv1.Usage{Symbol: Symbol(u.Symbol), Site: site(u.Site), Certain: u.Certain,
				Evidence: u.Evidence}
		})}
}

// Affected converts an affected symbol or test.
func Affected(a analysis.Affected) *queryv1.AffectedSymbol {
	return &queryv1.AffectedSymbol{Symbol: Symbol(a.Symbol), Depth: uint32(a.Depth),
		Evidence: a.Evidence}
}

// Violation converts a violation.
func Violation(v analysis.Violation) *queryv1.Violation {
	out := &queryv1.Violation{Message: v.Message, Site: site(v.Site), Symbol: v.Symbol}
	if e := v.Exception; e != nil {
		out.Exception = &queryv1.PolicyException{Rule: e.Rule, Path: e.Path, Symbol: e.Symbol,
			Reason: e.Reason, Expires: e.Expires}
	}
	return out
}

// PlanSite converts a site of a plan.
func PlanSite(s analysis.Site) *queryv1.PlanSite {
	return &queryv1.PlanSite{Repo: s.Repo, Site: site(s.Place), Evidence: s.Evidence,
		Replacement: s.Replacement}
}

// FileDigest converts a digest.
func FileDigest(d analysis.FileDigest) *queryv1.FileDigest {
	return &queryv1.FileDigest{Repo: d.Repo, Path: d.Path, Sha256: d.SHA256}
}

// ParseRule converts a rule. One of an unknown kind has none.
func ParseRule(r *queryv1.PolicyRule) analysis.Rule {
	out := analysis.Rule{ID: r.GetId(), WarnOnly: r.GetWarnOnly()}
	switch r.GetKind().(type) {
	case *queryv1.PolicyRule_Dependencies_:
		out.Kind = analysis.RuleDependencies
		for _, x := range r.GetDependencies().GetForbid() {
			out.Forbid = append(out.Forbid, analysis.Restriction{From: x.GetFrom(), To: x.GetTo(),
				InternalOnly: x.GetInternalOnly()})
		}
	case *queryv1.PolicyRule_NoNewCycles_:
		if level := r.GetNoNewCycles().GetLevel(); queryv1.CycleLevel_name[int32(level)] != "" {
			out.Kind, out.Level = analysis.RuleNoNewCycles, analysis.Level(level)
		}
	case *queryv1.PolicyRule_NoBreakingChanges_:
		out.Kind = analysis.RuleNoBreakingChanges
		out.EvenUnused = r.GetNoBreakingChanges().GetEvenUnused()
	case *queryv1.PolicyRule_Complexity_:
		c := r.GetComplexity()
		out.Kind = analysis.RuleComplexity
		out.Cyclomatic, out.Cognitive, out.Lines = int(c.GetCyclomatic()), int(c.GetCognitive()),
			int(c.GetLines())
	case *queryv1.PolicyRule_Cypher_:
		out.Kind, out.Query = analysis.RuleCypher, r.GetCypher().GetQuery()
	}
	return out
}
