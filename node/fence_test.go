package node

import (
	"strings"
	"testing"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
)

func TestPeerCallsFromAnotherClusterAreRefused(t *testing.T) {
	t.Parallel()
	n := single(t)
	address := func(string) (string, error) { return n.servers.peerL.Addr().String(), nil }
	for id, refused := range map[string]bool{n.clusterID(): false, "": false, "lost": true} {
		caller := newPeers(n.dialCredentials(), func() string { return id }, address, nil)
		t.Cleanup(caller.close)
		conn, err := caller.conn("any")
		if err != nil {
			t.Fatal(err)
		}
		_, unary := peerv1.NewPeerServiceClient(conn).ReadIndex(call(t), &peerv1.ReadIndexRequest{})
		upload, stream := peerv1.NewUploadServiceClient(conn).UploadShard(call(t),
			&peerv1.UploadShardRequest{})
		if stream == nil {
			_, stream = upload.Recv()
		}
		for _, err := range []error{unary, stream} {
			if got := err != nil && strings.Contains(err.Error(), "belongs to cluster"); got != refused {
				t.Errorf("a call from cluster %q: %v", id, err)
			}
		}
	}
}
