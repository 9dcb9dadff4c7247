// Command codegraphd is one node of a codegraph cluster.
package main

import (
	"os"

	"github.com/codegraphdb/codegraph/internal/buildinfo"
)

// version is set by the linker.
var version = "dev"

func main() {
	version = buildinfo.Version(version)
	os.Exit(run(os.Args[1:], os.Getenv, os.Stderr))
}
