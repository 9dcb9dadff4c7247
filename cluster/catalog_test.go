package cluster

import (
	"testing"

	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/graph"
)

func TestRestoringAMonitorNeedsItsVersion(t *testing.T) {
	source := newMachine(t, 1)
	source.must(&ChangeAccess{Change: access.Change{
		AddGrant: &access.Grant{User: "m", Role: access.Monitor}}})
	catalog, err := source.Snapshot().EncodeCatalog(0, source.Snapshot())
	if err != nil {
		t.Fatal(err)
	}
	d := newMachine(t, 1).Snapshot().d.clone()
	d.version = VersionAuth
	if err := newSnapshot(d).CheckCatalog(catalog, 0); graph.ReasonOf(err) != graph.ReasonNotEnabled {
		t.Errorf("at version 2: %v", err)
	}
	d.version = VersionMonitor
	if err := newSnapshot(d).CheckCatalog(catalog, 0); err != nil {
		t.Errorf("at version 3: %v", err)
	}
}
