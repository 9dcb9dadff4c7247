package resolve

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
)

// Answers counts the functions by the completeness of their `callers` result.
type Answers struct {
	Functions int `json:"functions"`
	Complete  int `json:"complete"`
	Lacking   int `json:"lacking"` // complete, but the compiler knows a call that is not listed
}

// answers asks the query engine for the callers of every function that the compiler knows (RE6).
func (c *comparison) answers(ctx context.Context, src string) error {
	env := &query.Env{Source: memory.FromFacts(c.ours.owners),
		Snapshot: &query.Snapshot{Revisions: []query.Revision{c.ours.revision}}}
	calls := map[place][]place{} // by callee
	for at, targets := range c.truth.calls {
		for _, t := range targets {
			if t.inside() && c.graded(at) {
				calls[t.to] = append(calls[t.to], at)
			}
		}
	}
	for at, d := range c.truth.defs {
		ours := c.ours.defs[at]
		if !c.graded(at) || d.leftOut() || len(ours) == 0 || !ours[0].Kind.Callable() {
			continue
		}
		answer, err := env.Callers(ctx, query.Ref{Symbol: ours[0].Key})
		if err != nil {
			return err
		}
		if c.Answers.Functions++; !answer.Trailer.Complete {
			c.differ("incomplete", answer.Trailer.Gaps[0].Cause.String(), at, "complete",
				answer.Trailer.Gaps[0].Detail)
			continue
		}
		c.Answers.Complete++
		for _, site := range calls[at] {
			listed, err := c.listed(src, site, answer)
			if err != nil {
				return err
			}
			if !listed {
				c.Answers.Lacking++
				c.differ("callers", "lacking", site, ours[0].Key, saidText(c.ours.edges[site]))
				break
			}
		}
	}
	return nil
}

// listed reports whether an answer has the call at a site. An edge keeps only its first sites, so
// the site's extracted facts count too.
func (c *comparison) listed(src string, site place, answer *query.Relations) (bool, error) {
	for _, m := range callEdges(c.ours.edges[site]) {
		if m.Key == answer.Symbol.Key {
			return true, nil
		}
	}
	text, err := os.ReadFile(filepath.Join(src, filepath.FromSlash(site.Path)))
	if err != nil {
		return false, err
	}
	line := uint32(1 + bytes.Count(text[:min(int(site.At), len(text))], []byte("\n")))
	return slices.ContainsFunc(answer.Relations, func(r query.Relation) bool {
		return slices.ContainsFunc(r.Edge.Sites, func(p query.Place) bool {
			return p.Path == site.Path && p.Line == line
		})
	}), nil
}
