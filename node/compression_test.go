package node

import (
	"testing"

	"google.golang.org/grpc/encoding"
)

func TestGzipCompressorIsRegistered(t *testing.T) {
	if encoding.GetCompressor("gzip") == nil {
		t.Error("requests compressed with gzip would be refused")
	}
}
