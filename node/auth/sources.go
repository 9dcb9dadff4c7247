package auth

import (
	"net"
	"path/filepath"
	"strings"

	"google.golang.org/grpc/metadata"

	"github.com/codegraphdb/codegraph/api"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/roots"
)

// checkAddJob lets a writer sync its repositories, and only an admin say where they come from.
func checkAddJob(c *Call, req any) error {
	r := req.(*adminv1.AddJobRequest)
	switch {
	case r.GetSource() == nil:
		return c.requireSource(r.GetRepo())
	case !c.caller.IsAdmin():
		return c.caller.forbid("the admin role to add a source")
	case r.GetSource().GetUrl() == "/" && isUpgradeHost(r.GetSource().GetHost()):
		return c.checkSourcePaths(r.GetSource().GetCredentialsFile()) // the lock of `cgctl upgrade`
	}
	return c.checkSourcePaths(r.GetSource().GetUrl(), r.GetSource().GetCredentialsFile())
}

// checkSourcePaths confines the server paths that a source names to the source roots. Without
// roots, only a gRPC client on the loopback interface may name paths.
func (c *Call) checkSourcePaths(paths ...string) error {
	allowed := c.guard.SourceRoots
	relayed := len(metadata.ValueFromIncomingContext(c.ctx, api.ClientAddressHeader)) > 0
	if len(allowed) == 0 && !relayed && net.ParseIP(address(c.ctx)).IsLoopback() {
		return nil
	}
	for _, path := range paths {
		if filepath.IsAbs(path) && !roots.Contain(allowed, path) {
			return graph.Errorf(op, graph.KindForbidden, "workers may not read the path %.200q", path).
				WithRemedy("list a directory above it in --source-roots on the nodes, or run " +
					"`cgctl ingest` where the files are")
		}
	}
	return nil
}

func checkForgetSource(c *Call, req any) error {
	return c.requireSource(req.(*adminv1.ForgetSourceRequest).GetRepo())
}

// requireSource checks the right to sync or forget a source. `cgctl upgrade` keeps its lock and its
// record as sources.
func (c *Call) requireSource(name string) error {
	if strings.HasPrefix(name, "(upgrade") && !c.caller.IsAdmin() {
		return c.caller.forbid("the admin role")
	}
	return c.caller.RequireWrite(name)
}
