package graph

import "slices"

// Scope restricts a view to the ingested rows of some repositories. Such a view shows neither
// vertices nor edges that transactions created, because these belong to no repository.
type Scope struct {
	// Repos is sorted.
	Repos []RepoID
	// RepoOf returns the repository of an owner. It must know every visible owner of Repos, and may
	// return zero for others. If it is nil, no row is visible.
	RepoOf func(OwnerID) RepoID
}

// Has reports whether a repository is in the scope. A nil scope has all.
func (s *Scope) Has(repo RepoID) bool {
	if s == nil {
		return true
	}
	_, found := slices.BinarySearch(s.Repos, repo)
	return found
}

// Owns reports whether an owner belongs to a repository in the scope.
func (s *Scope) Owns(owner OwnerID) bool {
	return s == nil || s.RepoOf != nil && s.Has(s.RepoOf(owner))
}

// PathOf returns the path that the first F row of an owner names.
func PathOf(first Row) (string, error) {
	const op, what = "graph.PathOf", "owner row"
	d := from(first.Value)
	if err := d.checkVersion(op, what, manifestFormat); err != nil {
		return "", err
	}
	d.Uint() // repository
	path := d.String()
	d.B = nil
	return path, d.done(op, what)
}
