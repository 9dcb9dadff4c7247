// Command cgctl asks, fills and looks after a codegraph cluster.
//
// Data goes to stdout, everything else to stderr. Exit codes stand in exit.go. Every command is a
// struct whose run method takes the app, so that tests run it in their own process through Main.
package main

import (
	"os"
	"runtime/debug"

	"github.com/codegraphdb/codegraph/internal/buildinfo"
)

// version is set by the linker.
var version = "dev"

// The heap may grow to three times what lives, until it has used spareMemory: that spares an ingest
// a tenth of its processor time.
const (
	lateCollection = 200 // percent
	spareMemory    = 3 << 30
)

func main() {
	version = buildinfo.Version(version)
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(lateCollection)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(spareMemory)
	}
	os.Exit(Main(os.Args[1:], os.Stdin, os.Stdout, os.Stderr, os.Getenv))
}
