package cluster

import (
	"slices"

	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/graph"
)

// VersionAuth adds API tokens and grants. It is part of the same release as VersionSearch.
const VersionAuth = VersionSearch

// ChangeAccess changes tokens or grants. It needs VersionAuth.
type ChangeAccess struct {
	access.Change
	NowMillis int64 `json:"now"`
}

// Kind implements Command.
func (*ChangeAccess) Kind() string { return "change-access" }

func (c *ChangeAccess) stamp(s Stamp) error { c.NowMillis = s.NowMillis; return nil }

func (c *ChangeAccess) validate() error { return c.Validate() }

func (c *ChangeAccess) apply(d *data) (_ any, err error) {
	d.access, err = d.accessTable().Apply(&c.Change, c.NowMillis)
	return NoResult{}, firstError(d.mustBeFounded(), err)
}

var noAccess = &access.Table{}

func (d *data) accessTable() *access.Table {
	if d.access == nil {
		return noAccess
	}
	return d.access
}

// restoreAccess adds the tokens and grants of a backup. It leaves authentication on or off, so that
// a restore never locks out the operator who runs it.
func (d *data) restoreAccess(t *access.Table) error {
	if t == nil {
		return nil
	}
	d.access = d.accessTable().Merge(t)
	return t.Validate()
}

// Access returns the tokens and grants. The pointer changes only when they do.
func (s *Snapshot) Access() *access.Table { return s.d.accessTable() }

// RepositoryOfImport returns the repository of an import that is open, or that committed a revision
// which is still listed.
func (s *Snapshot) RepositoryOfImport(id graph.Timestamp) (*Repository, bool) {
	if im, ok := s.Import(id); ok {
		return s.d.repos.get(im.Repo), true
	}
	for r := range s.d.repos.values() {
		if slices.ContainsFunc(r.Revisions, func(rev Revision) bool { return rev.Import == id }) {
			return r, true
		}
	}
	return nil, false
}

// Only returns the view without the revisions of the repositories that keep rejects.
func (v *ViewInfo) Only(keep func(name string) bool) *ViewInfo {
	var kept []ViewRevision
	for _, r := range v.Revisions() {
		if keep(r.Name) {
			kept = append(kept, r)
		}
	}
	out := *v
	out.revisions = func() []ViewRevision { return kept }
	return &out
}
