package query

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
)

// involved returns the revisions for the trailer of a question about one repository, or about all
// if repo is empty. An answer without symbols, such as a count, may come from any of them.
func (c *call) involved(repo string) []Revision {
	all := c.env.Snapshot.Revisions
	if !c.env.InvolvedOnly || len(c.r.Shown) == 0 && repo == "" && !c.constant {
		return all
	}
	var out []Revision
	for i := range all {
		if name := all[i].Name; c.r.Shown[name] || name == repo {
			out = append(out, all[i])
		}
	}
	return out
}

// affectedBy reports whether the skipped and partial files of a revision can affect the answer.
func (c *call) affectedBy(rev *Revision) bool {
	if v := c.about; v != nil && v.Lang != "protobuf" && rev.GapFamilies != 0 {
		if c.readUses && !rev.LacksUses && rev.TemplateFamilies&graph.FamilyOf(v.Lang) != 0 &&
			v.Lang != "" {
			return false
		}
		return rev.GapFamilies&graph.FamilyOf(v.Lang) != 0
	}
	return !c.constant
}

// readsGraph reports whether the rows of a query can depend on the graph.
func readsGraph(q *plan.Query) bool {
	if q.Explain {
		return false
	}
	for _, part := range q.Parts {
		for _, op := range part.Ops {
			switch op.(type) {
			case *plan.Filter, *plan.Project, *plan.Aggregate, *plan.Distinct, *plan.Sort, *plan.Skip,
				*plan.Limit, *plan.Unwind:
			default:
				return true
			}
		}
	}
	return false
}
