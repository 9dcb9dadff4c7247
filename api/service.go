package api

import (
	_ "embed"

	_ "google.golang.org/grpc/health" // without it, gRPC ignores the health checks of ServiceConfig
)

// ServiceConfig is how gRPC clients of any language should retry, in gRPC's own format: pass it to
// grpc.WithDefaultServiceConfig, or as the option grpc.service_config. The Go client of this module
// does without: it retries through other nodes.
//
//go:embed service_config.json
var ServiceConfig string
