package cluster

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/codegraphdb/codegraph/cluster/access"
)

func TestAccessInSnapshotsAndBackups(t *testing.T) {
	m := newMachine(t, 1)
	if encoded, _ := m.Encode(); bytes.Contains(encoded, []byte("access")) {
		t.Error("an unused access table is in the snapshot, which the first release would refuse")
	}
	grant := access.Grant{User: "ci", Role: access.Writer, Repos: "a*"}
	token := access.Token{ID: "id", User: "ci", Hash: "hash"}
	for _, c := range []access.Change{{AddGrant: &grant}, {AddToken: &token}, {Enable: new(true)}} {
		m.must(&ChangeAccess{Change: c})
	}
	snap, copied := m.Snapshot(), NewState()
	encoded, _ := snap.Encode()
	if err := copied.Restore(encoded); err != nil ||
		!reflect.DeepEqual(copied.Snapshot().Access(), snap.Access()) {
		t.Errorf("after a snapshot: %+v, %v", copied.Snapshot().Access(), err)
	}

	target, own := newMachine(t, 1), access.Grant{User: "ops", Role: access.Admin}
	target.must(&ChangeAccess{Change: access.Change{AddGrant: &own}})
	catalog, err := snap.EncodeCatalog(0, snap)
	d := target.Snapshot().d.clone()
	want := &access.Table{Grants: []access.Grant{grant, own}, Tokens: []access.Token{token}}
	if err = firstError(err, d.installCatalog(catalog, 0)); err != nil ||
		!reflect.DeepEqual(d.access, want) {
		t.Errorf("after a restore: %+v, %v", d.access, err)
	}
}
