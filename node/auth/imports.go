package auth

import (
	"slices"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
)

func checkOpen(c *Call, req any) error {
	r := req.(*ingestv1.OpenRequest)
	c.audited = r.GetDelete() || r.GetReplace()
	if err := c.caller.RequireWrite(r.GetRepo()); err != nil {
		return err
	}
	for _, in := range r.GetInputs() {
		if !c.caller.CanRead(in.GetRepo()) {
			return c.caller.forbid("the reader role on input %.200q", in.GetRepo())
		}
	}
	return nil
}

// askForPaths also asks clients that have credentials while authentication is off, so that their
// imports survive when it is turned on.
func askForPaths(c *Call, resp any) error {
	resp.(*ingestv1.OpenResponse).SendOwnerPaths = c.caller.Enforced || c.caller.Identified()
	return nil
}

func checkBase(c *Call, req any) error {
	id := graph.RepoID(req.(*ingestv1.BaseRequest).GetRepoId())
	r, ok := c.guard.State.Snapshot().RepositoryByID(id)
	if c.caller.ReadsAll() || ok && c.caller.CanRead(r.Name) {
		return nil
	}
	return c.caller.forbid("the reader role on the repository with id %d", id)
}

func checkImport(c *Call, req any) error {
	if c.caller.IsAdmin() {
		return nil
	}
	_, err := c.writableImport(graph.Timestamp(req.(interface{ GetImportId() uint64 }).GetImportId()))
	return err
}

// writableImport returns the repository of an import, if the caller may write it.
func (c *Call) writableImport(id graph.Timestamp) (graph.RepoID, error) {
	r, ok := c.guard.State.Snapshot().RepositoryOfImport(id)
	if !ok {
		if c.guard.CatchUp(c.ctx) != nil {
			return 0, graph.Errorf(op, graph.KindUnavailable, "this node does not know import %s yet", id)
		}
		r, ok = c.guard.State.Snapshot().RepositoryOfImport(id)
	}
	switch {
	case !ok:
		return 0, graph.Errorf(op, graph.KindConflict, "import %s was aborted or never opened", id).
			WithRemedy("start it again")
	case c.caller.RequireWrite(r.Name) != nil:
		return 0, c.caller.forbid("the writer role on the repository of import %s", id)
	}
	return r.ID, nil
}

// checkBatch confines a batch to the repository of its import. An admin's client may be too old to
// send paths; it could delete any repository anyway.
func checkBatch(c *Call, req any) error {
	r := req.(*ingestv1.WriteRequest)
	if c.caller.IsAdmin() && len(r.GetOwnerPaths()) == 0 {
		return nil
	}
	batch, err := graph.DecodeBatch(r.GetBatch())
	if err != nil {
		return graph.Errorf(op, graph.KindInvalid, "%w", err)
	}
	repo, err := c.writableImport(batch.Import)
	if err != nil {
		return err
	}
	return checkRows(batch.Rows, repo, r.GetOwnerPaths())
}

// checkRows requires each row's owner to be the hash of the repository and one of the paths, and
// each row that names a repository to name this one.
func checkRows(rows []graph.Row, repo graph.RepoID, paths [][]byte) error {
	if len(paths) > len(rows) {
		return graph.Errorf(op, graph.KindInvalid, "a batch has more owner paths than rows")
	}
	owners := make(map[graph.OwnerID]bool, 2*len(paths))
	for _, path := range paths {
		owners[graph.OwnerOf(repo, graph.SourceTreeSitter, string(path))] = true
		owners[graph.OwnerOf(repo, graph.SourceSCIP, string(path))] = true
	}
	for i, row := range rows {
		info, err := graph.ParseRow(row.Key)
		if err != nil || !owners[info.Owner] || namesOtherRepo(&info, row.Value, repo) {
			return graph.Errorf(op, graph.KindForbidden,
				"row %d of the batch does not belong to the import's repository", i).
				WithRemedy("use a current client, which sends owner_paths")
		}
	}
	return nil
}

func namesOtherRepo(info *graph.RowInfo, value []byte, repo graph.RepoID) bool {
	switch {
	case info.Kind == graph.RowIndex:
		return info.Index == graph.IndexRepo && info.Value != graph.RepoIndexValue(repo)
	case len(value) == 0: // a tombstone
		return false
	case info.Kind == graph.RowVertex:
		v, err := graph.DecodeFragment(info.Vertex, value)
		return err != nil || v.Repo != repo && v.Repo != 0
	case info.Kind == graph.RowSymbols && info.Part == 0:
		return document.RepoOf(value) != repo
	}
	return false
}

func auditDeletes(c *Call, req any) error {
	var all []*writev1.MutateRequest
	switch r := req.(type) {
	case *writev1.MutateRequest:
		all = append(all, r)
	case *writev1.MutateManyRequest:
		all = r.GetRequests()
	}
	for _, r := range all {
		c.audited = c.audited || slices.ContainsFunc(r.GetOperations(),
			func(o *writev1.Operation) bool { return o.GetDelete() != nil })
	}
	return nil
}
