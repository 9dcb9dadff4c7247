package graph

// HeaderOf returns the repository, path, content hash and status in the first F row of an owner.
func HeaderOf(first Row) (*OwnerFacts, error) {
	const op, what = "graph.HeaderOf", "owner row"
	d := from(first.Value)
	if err := d.checkVersion(op, what, manifestFormat); err != nil {
		return nil, err
	}
	f := &OwnerFacts{Repo: RepoID(d.Uint()), Path: d.String()}
	copy(f.ContentHash[:], d.Take(uint64(len(f.ContentHash))))
	f.Status = FileStatus(d.Byte())
	d.B = nil
	return f, d.done(op, what)
}
