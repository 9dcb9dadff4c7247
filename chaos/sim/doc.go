// Package sim is layer S of the failure tests: seeded simulations of whole clusters. A seed makes a
// plan (nodes, shards, sizes, workloads, faults, latencies, clocks); the plan is lived through in a
// bubble of testing/synctest, in virtual time: clean traffic, faults, healing, last reads.
//
//	client (the root package)  <- chaos/workload, recorded by chaos/history, judged by chaos/check
//	   | network: calls of functions, whose messages are copies that take a seeded time
//	node.Node                  <- the product, whole: only its node/host is another
//	   | raftlog and Pebble on a crashable file system in memory
//
// It is a seeded simulation with best-effort replay, not a deterministic one: select, the order of
// maps and the scheduler draw from the runtime, and so do the identities that nodes give
// themselves. A seed that failed fails again within a few tries, as a rule.
//
// What is not the product:
//
//   - The log of the meta group lies in raftlog: bbolt maps a file of the operating system, which
//     cannot be cloned at a crash. Its snapshots lie in memory; its log is too short for one.
//   - Membership is told as events; memberlist does not run.
//   - A pledge survives every crash, as the machine does.
//   - A crash clones the disk; the old node goes on without a network, as a ghost, until its
//     goroutines have ended. So does a node that is paused: its goroutines cannot be stopped, only
//     its links are, to nodes and clients alike.
//   - There is no HTTP/2: interceptors of gRPC hand each message over, encoded, to the handlers and
//     interceptors of the product's servers (call.go, server.go).
//   - What a link holds back arrives when the fault ends, or never if the connection breaks before.
//     Single messages are lost, doubled and overtaken only where the contract of their call says
//     that this may be: calls of Raft between nodes, and requests that their callers repeat.
//
// Invariants:
//
//	S1  Everything that a run draws comes from its seed.
//	S2  A seed that stays below the minima (nodes, shards, virtual time, acknowledged operations,
//	    a fault with an effect) has failed.
//	S3  A fault counts only with a measured effect.
//	S4  Nothing waits on a mutex across virtual time: a seed that stands still has failed. Seeds run
//	    in worker processes; one that gives no result within a bounded real time, leaks a goroutine
//	    or panics ends its worker and fails with its number, and the run goes on.
//
// What a seed costs: 20 virtual seconds and 200 acknowledged operations, whose pace follows from
// what is missing. Of its processor time, Raft's loops and the state machines take 30 %, handlers
// of requests 18 %, memory 15 %, Pebble 15 % and select 10 %; these overlap, and nothing stands
// out. An import costs ten entries of logs, so that workloads of imports do a quarter of the
// operations.
//
// Mistakes of internal/planted, with the first seed, counted from 1, that saw each (a test binary
// with the tag chaosbug, CHAOS_BUG=name, -first):
//
//	stale-leader     1   bank, revision
//	snapshot-ahead   1   digest, revision
//	noisy-apply      1   digest
//	lost-update      1   bank
//	forget-decision  1   bank
//	ack-early        1   it stands still: the seed fails, but no checker saw the mistake
//	early-revision   2   revision
//	ignore-locks     4   bank
//	drop-reverse     4   edge, edge-count
//	no-barrier       5   bank
//	skip-log-sync    5   it stands still
//	dedupe-off      10   applied-once
//	no-latch         not within 13
//	closed-too-high  not within 25
//
// Every fourth seed, and each with -only reshard, also splits, merges and moves shards throughout.
//
// Seeds can be narrowed to one kind of fault and to some workloads, as trials of mistakes are: with
// -only transfer -with W3, 26 of 32 seeds saw no-barrier, with -only apply 6 of 34 closed-too-high.
//
// Beyond what a simulation has or does: no-checksums, no-watchdog, keep-old-halves, ignore-floor.
package sim
