// Package manual tests the examples in the documentation against real processes.
//
// The pages of a session run in order, in one bash process and an empty directory. The info string
// of a fenced block says what happens to it:
//
//	console          "$ " starts a command, which must succeed; a final \ or | continues it. Any
//	                 lines after it must match its output; "..." matches anything.
//	cypher           passed to cgctl query, which must succeed without a warning and return rows
//	LANG file=NAME   written to the file NAME
//
// Other blocks are not run. Ports 76xx are replaced by free ones. The tests use the binaries in
// CODEGRAPH_BIN (default: bin/), and install grpcurl and Python's gRPC packages.
package manual
