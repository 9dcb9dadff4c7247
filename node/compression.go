package node

// Registers the compressor, so that clients may send gzip-compressed gRPC requests.
import _ "google.golang.org/grpc/encoding/gzip"
