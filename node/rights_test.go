package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func noBootstrapToken(o *Options) { o.BootstrapTokenFile = "" }

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// lastingAdmin creates an admin whose token never expires.
func (n guardedNode) lastingAdmin(name string) *adminv1.CreateTokenResponse {
	n.t.Helper()
	root := n.as(bootstrapToken)
	succeed(n.t, n.db.AddGrant(root, &adminv1.Grant{User: name, Role: "admin"}))
	resp, err := n.db.CreateToken(root, name, 0)
	succeed(n.t, err)
	return resp
}

func TestMissingRightsAreForbidden(t *testing.T) {
	t.Parallel()
	n := guarded(t, noBootstrapToken)
	ingestFile(n.testNode, "a", "r1", file("p", nil, "Own"))
	ingestFile(n.testNode, "b", "r1", file("q", nil, "Other"))
	n.mustCypher("CREATE CONSTRAINT FOR (o:Owned) REQUIRE o.slug IS UNIQUE")
	n.mustCypher("CREATE (:Owned {slug: 'taken'})-[:HAS]->()")
	limited, readsAll := n.user("w", "writer", "a"), n.user("wr", "writer", "a")
	n.user("wr", "reader", "*")
	succeed(t, n.db.SetAuthEnabled(n.as(n.user("ops", "admin", "")), true))
	const own = "MATCH (f:Function {name: 'Own'}) "
	for _, c := range []struct {
		token, text string
		want        graph.ErrorKind
	}{
		{limited, own + "SET f:Owned, f.slug = 'x'", graph.KindForbidden},
		{limited, own + "CALL (f) { SET f:Owned, f.slug = 'x' } IN TRANSACTIONS ON ERROR CONTINUE",
			graph.KindForbidden},
		{limited, own + "SET f.slug = 'x'", graph.KindOther},
		{limited, own + "SET f:Owned", graph.KindForbidden},
		{readsAll, "CREATE (:Owned {slug: 'taken'})", graph.KindForbidden},
		{readsAll, "MATCH (f {name: 'Other'}) SET f:Owned, f.slug = 'taken'", graph.KindForbidden},
		{readsAll, "MATCH (o:Owned) DELETE o", graph.KindForbidden},
		{readsAll, own + "SET f:Owned, f.slug = 'taken'", graph.KindExists},
		{readsAll, own + "SET f:Owned", graph.KindOther},
		{limited, own + "SET f.note = 1", graph.KindOther},
		{limited, own + "SET f.slug = 'y'", graph.KindForbidden},
	} {
		_, err := n.db.QueryAll(n.as(c.token), &queryv1.ExecuteRequest{Query: c.text})
		if (err == nil) != (c.want == graph.KindOther) || graph.KindOf(err) != c.want {
			t.Errorf("%s: want %v, got %v", c.text, c.want, err)
		}
	}
	_, err := n.db.Sources(n.as(limited), "(upgrade record)")
	wantError(t, "the record of a rollout", err, graph.KindForbidden)
}

func TestMonitorRole(t *testing.T) {
	t.Parallel()
	n := guarded(t, noBootstrapToken)
	ingestFile(n.testNode, "a", "r1", file("p", nil, "Own"))
	_, err := n.db.AddJob(call(t), &adminv1.AddJobRequest{Repo: "b", Source: &adminv1.Source{
		Url: "https://git.invalid/b?token=s3cret", CredentialsFile: "/run/s3cret"}})
	succeed(t, err)
	monitor := n.user("m", "monitor", "")
	wantError(t, "a pattern", n.db.AddGrant(call(t),
		&adminv1.Grant{User: "m", Role: "monitor", Repos: "*"}), graph.KindInvalid)
	succeed(t, n.db.SetAuthEnabled(n.as(n.user("ops", "admin", "")), true))

	allowed := strings.Fields(`Status ListNodes ListShards ListRepositories GetPlacement WhoAmI
		GetBackupStatus ListBackupPins GetClusterVersion ListSources ListOperations GetOperation
		WaitOperation Map GetModel ServerReflectionInfo`)
	for service, info := range n.servers.client.GetServiceInfo() {
		for _, m := range info.Methods {
			if strings.HasPrefix(service, "grpc.health.") || m.Name == "Converse" {
				continue
			}
			err := n.invoke(n.as(monitor), "/"+service+"/"+m.Name)
			if graph.IsKind(err, graph.KindForbidden) == slices.Contains(allowed, m.Name) {
				t.Errorf("%s for a monitor: %v", m.Name, err)
			}
		}
	}
	repos, err := n.db.Repositories(n.as(monitor), "a")
	succeed(t, err)
	sources, err := n.db.Sources(n.as(monitor), "")
	succeed(t, err)
	jobs, err := n.db.Operations(n.as(monitor), "")
	if text := fmt.Sprint(sources, jobs); err != nil || strings.Contains(text, "s3cret") ||
		len(repos.GetRepositories()) != 1 || len(sources.GetSources()) != 1 || len(jobs) != 1 {
		t.Errorf("the listings of a monitor: %v, %s, %v", repos, text, err)
	}
}

func TestMonitorRoleNeedsClusterVersion(t *testing.T) {
	t.Parallel()
	n := guarded(t, func(o *Options) { o.MaxClusterVersion = 2 })
	err := n.db.AddGrant(n.as(bootstrapToken), &adminv1.Grant{User: "m", Role: "monitor"})
	wantError(t, "granting", err, graph.KindConflict, "needs cluster version 3")
}

func TestLastAdmin(t *testing.T) {
	t.Parallel()
	n := guarded(t, noBootstrapToken)
	ann, bob := n.lastingAdmin("ann").GetSecret(), n.lastingAdmin("bob").GetSecret()
	monitor := n.user("m", "monitor", "")
	succeed(t, n.db.SetAuthEnabled(n.as(ann), true))
	warns := func(want string) func([]string, error) {
		return func(warnings []string, err error) {
			t.Helper()
			if text := fmt.Sprint(warnings); err != nil || (want == "") != (len(warnings) == 0) ||
				want != "" && (!strings.Contains(text, want) || !strings.Contains(text, "bootstrap-token")) {
				t.Errorf("want a warning with %q, got %s, %v", want, text, err)
			}
		}
	}
	status := func() ([]string, error) {
		resp, err := n.db.Status(n.as(monitor))
		return resp.GetWarnings(), err
	}
	warns("")(n.db.RemoveGrantWithWarnings(n.as(ann), &adminv1.Grant{User: "bob", Role: "admin"}))
	warns("")(n.db.RevokeTokenWithWarnings(n.as(ann), bob))
	warns("")(status())
	brief, err := n.db.CreateToken(n.as(ann), "ann", time.Hour)
	succeed(t, err)
	warns("last admin token expires")(n.db.RevokeTokenWithWarnings(n.as(ann), ann))
	warns("last admin token expires")(status())
	warns("last admin is gone")(n.db.RevokeTokenWithWarnings(n.as(brief.GetSecret()),
		brief.GetSecret()))
	warns("last admin is gone")(status())
	p, err := n.db.Placement(n.as(monitor))
	if !strings.Contains(fmt.Sprint(p.GetProblems()), "admin") {
		t.Errorf("doctor finds %v, %v", p.GetProblems(), err)
	}

	restart := func(file string) {
		n.stop()
		n.opts.BootstrapTokenFile = file
		n.testNode = n.again()
		ready(t, n.testNode)
		n.db = n.dial(codegraph.Options{})
	}
	restart(tempFile(t, []byte(bootstrapToken)))
	succeed(t, n.db.RemoveGrant(n.as(bootstrapToken), &adminv1.Grant{User: "ann", Role: "admin"}))
	cat := n.lastingAdmin("cat").GetSecret()
	restart("")
	warns("")(status())
	warns("last admin is gone")(n.db.RemoveGrantWithWarnings(n.as(cat),
		&adminv1.Grant{User: "cat", Role: "admin"}))
}
