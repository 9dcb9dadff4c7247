// Package compat tests this tree against the releases in the file RELEASES: their data directories
// and backups, their nodes in a mixed cluster, their cgctl, Go client, HTTP and MCP calls, and
// their commands, settings and metrics. The tests need the build tag compat and the releases'
// binaries; `make compat` provides both. Only tests named TestMixed... or TestE2E... start clusters
// of several nodes, and `make compat SHORT=1` leaves them out. `make e2e-aged` runs the tests
// named TestAged..., which compare a cluster that has a history with a fresh one.
package compat
