//go:build s3server

package store

import (
	"crypto/rand"
	"os"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func TestS3(t *testing.T) {
	endpoint := os.Getenv("CODEGRAPH_TEST_S3")
	if endpoint == "" {
		t.Fatal("needs an S3 server: make e2e-backup")
	}
	url := "s3://backups/" + rand.Text() + "?path-style=true&endpoint=" + endpoint
	testContract(t, open(t, url), 1100) // more than one page
	t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong-secret")
	_, err := open(t, url).List(t.Context(), "d")
	if !graph.IsKind(err, graph.KindForbidden) || strings.Contains(err.Error(), "wrong-secret") {
		t.Errorf("wrong credentials: %v", err)
	}
}
