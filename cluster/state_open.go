package cluster

import (
	"cmp"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

func (c *OpenImport) apply(d *data) (any, error) {
	if err := d.mustBeFounded(); err != nil {
		return nil, err
	}
	if e, ok := d.findEnded(func(e ended) bool { return e.RequestID == c.RequestID }); ok {
		return nil, conflict("request %s opened import %s, which has ended: %s", c.RequestID,
			e.Import, e.how()).WithRemedy("open a new import")
	}
	id, exists := d.names.lookup(c.RepoName)
	if exists && d.repos.get(id).Importing != 0 {
		return c.again(d, d.openImport(d.repos.get(id).Importing))
	}
	if (c.Delete || c.Reindex) && !exists {
		return nil, notFound("repository %q does not exist", c.RepoName)
	}
	if len(d.imports) >= maxImports {
		return nil, graph.Errorf(opApply, graph.KindLimit, "%d imports are open (limit %d)",
			len(d.imports), maxImports).WithRemedy("wait for some to finish")
	}
	repo := Repository{Name: c.RepoName}
	if exists {
		repo = *d.repos.get(id)
	}
	if err := firstError(c.asExpected(&repo), c.sameRepository(&repo),
		c.notOlder(&repo)); err != nil {
		return nil, err
	}
	if !exists {
		d.lastRepo++
		repo.ID = d.lastRepo
		d.names.set(repo.Name, repo.ID)
	}
	inputs, err := c.resolved(d)
	if err != nil {
		return nil, err
	}
	if err := d.time.give(c.At, c.At.ImportID()); err != nil {
		return nil, err
	}
	im := c.start(d, &repo)
	im.Inputs = inputs
	repo.Importing = im.ID
	d.setRepo(&repo)
	d.imports = append(slices.Clone(d.imports), im)
	return im.result(d), nil
}

// again answers when the repository is being imported: the same request gets the same answer, or
// the next attempt if it asks for that; everybody else has to wait.
func (c *OpenImport) again(d *data, i int) (any, error) {
	im := *d.imports[i]
	if im.RequestID != c.RequestID || im.Holder != c.Holder {
		since := time.UnixMilli(im.OpenedMillis).UTC().Format(time.RFC3339)
		return nil, conflict("repository %q is being imported by %s since %s", c.RepoName,
			im.holder(), since).WithReason(graph.ReasonLocked).
			WithRemedy("wait for that import to finish; a crashed import releases its lock after 10 s")
	}
	if im.Revision != c.Revision || im.Delete != c.Delete {
		return nil, conflict("request %s opened an import of revision %q of %q, not of %q",
			c.RequestID, im.Revision, c.RepoName, c.Revision)
	}
	if c.Reopen > im.Attempt {
		return nil, invalid("import %s is at attempt %d, not %d", im.ID, im.Attempt, c.Reopen)
	}
	if c.Reopen == im.Attempt {
		im.Attempt++
	}
	im.RenewedMillis = c.NowMillis
	d.setImport(i, im)
	return im.result(d), nil
}

// asExpected refuses an import that was meant for another state of the repository.
func (c *OpenImport) asExpected(r *Repository) error {
	if now := r.Current(); c.Expect != nil && *c.Expect != now.Commit {
		return conflict("the last revision of repository %q is %q of %s, not that of %s", c.RepoName,
			now.Revision, now.Commit, *c.Expect).WithReason(graph.ReasonChanged).
			WithRemedy("read the current revision and retry")
	}
	return nil
}

// sameRepository refuses an import under a name that belongs to something else. What tells them
// apart is packages and recent commits, as far as both have them.
func (c *OpenImport) sameRepository(r *Repository) error {
	if c.Replace || c.Delete || r.Count == 0 {
		return nil
	}
	packages := len(c.Packages) > 0 && len(r.Packages) > 0
	commits := len(c.Commits) > 0 && len(r.Commits) > 0
	if !packages && !commits || shareAny(c.Packages, r.Packages) || shareAny(c.Commits, r.Commits) {
		return nil
	}
	return conflict("the name %q belongs to a repository that shares no package and no recent "+
		"commit with this one", c.RepoName).
		WithRemedy("choose another --name, or use --replace to overwrite the stored repository")
}

// notOlder refuses a commit from which the current one descends: what a repository is moves forward
// (rule 1.14), unless somebody says that it shall go back.
func (c *OpenImport) notOlder(r *Repository) error {
	if c.MakeCurrent || c.Replace || c.Delete || len(c.Commits) == 0 || len(r.Commits) == 0 {
		return nil
	}
	if !slices.Contains(r.Commits[1:], c.Commits[0]) {
		return nil
	}
	return conflict("commit %s of repository %q is older than %s, which is ingested", c.Commits[0],
		c.RepoName, r.Commits[0]).WithRemedy(
		"ingest history oldest first, or use --make-current to go back to this commit")
}

// resolved looks up what the import is resolved against: the last commit of each revision. One that
// is not known any more, or never was, is no input that somebody could resolve against again.
func (c *OpenImport) resolved(d *data) ([]Input, error) {
	var out []Input
	for _, ref := range c.Inputs {
		r := d.named(ref.Repo)
		if r == nil || r.Name == c.RepoName {
			return nil, notFound("input %q does not name another repository", ref.Repo)
		}
		i := len(r.Revisions) - 1
		for i >= 0 && r.Revisions[i].Revision != ref.Revision {
			i--
		}
		if i < 0 {
			return nil, notFound("revision %q of repository %q, an input, is not known", ref.Revision,
				ref.Repo).WithRemedy("resolve against its current revision, %q", r.Current().Revision)
		}
		out = append(out, Input{r.ID, r.Name, ref.Revision, r.Revisions[i].Commit})
	}
	coldsort.SortFunc(out, func(a, b Input) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Commit, b.Commit))
	})
	return slices.Compact(out), nil
}

func shareAny[T comparable](a, b []T) bool {
	seen := make(map[T]bool, len(a))
	for _, x := range a {
		seen[x] = true
	}
	return slices.ContainsFunc(b, func(x T) bool { return seen[x] })
}

// start makes the import and takes its claims.
func (c *OpenImport) start(d *data, repo *Repository) *Import {
	im := &Import{
		ID: c.At.ImportID(), Attempt: 1, Repo: repo.ID, RepoName: repo.Name,
		Revision: c.Revision, Delete: c.Delete, Reindex: c.Reindex, Holder: c.Holder,
		RequestID: c.RequestID, OpenedMillis: c.NowMillis, RenewedMillis: c.NowMillis,
	}
	if repo.Count > 0 { // its own last commit may be older than what reads may ask for
		im.Base = d.time.settled()
	}
	if c.Delete || c.Reindex {
		return im
	}
	im.Packages, im.Commits = normalPackages(c.Packages), slices.Clone(c.Commits)
	for _, p := range im.Packages {
		claim, taken := d.claims.lookup(p)
		switch {
		case !taken:
			d.claims.set(p, Claim{Package: p, Repo: repo.ID, Import: im.ID})
		case claim.Repo != repo.ID:
			im.Foreign = append(im.Foreign, Claim{Package: p, Repo: claim.Repo})
		}
	}
	return im
}

func (im *Import) holder() string {
	if im.Holder == "" {
		return "somebody"
	}
	return im.Holder
}

func (im *Import) result(d *data) OpenResult {
	r := OpenResult{Import: im.ID, Attempt: im.Attempt, Repo: im.Repo, Base: im.Base,
		LeaseMillis: LeaseMillis, Shards: d.shards.Shards}
	for _, c := range im.Foreign {
		r.Foreign = append(r.Foreign, c.Package)
	}
	return r
}

// how tells how an import ended.
func (e ended) how() string {
	if e.Commit != 0 {
		return "committed at " + e.Commit.String()
	}
	return "aborted: " + e.Reason
}

// current returns the position of an open import if the attempt is its current one.
func (d *data) current(id graph.Timestamp, attempt uint32) (int, error) {
	if err := d.mustBeFounded(); err != nil {
		return 0, err
	}
	i := d.openImport(id)
	if i < 0 {
		e, ok := d.findEnded(func(e ended) bool { return e.Import == id })
		if !ok {
			return 0, notFound("import %s does not exist", id)
		}
		if e.Commit != 0 {
			return 0, conflict("import %s was committed at %s", id, e.Commit)
		}
		return 0, conflict("import was aborted: %s", e.Reason).WithRemedy("start it again")
	}
	if now := d.imports[i].Attempt; now != attempt {
		return 0, conflict("import %s is at attempt %d, not %d: another client has taken it over",
			id, now, attempt)
	}
	return i, nil
}

func (c *RenewImport) apply(d *data) (any, error) {
	i, err := d.current(c.Import, c.Attempt)
	if err != nil {
		return nil, err
	}
	im := *d.imports[i]
	im.RenewedMillis = c.NowMillis
	d.setImport(i, im)
	return NoResult{}, nil
}
