package planted

// Bug is the name of a mistake.
type Bug string

// The mistakes, each with the promise that it breaks.
const (
	AckEarly       Bug = "ack-early"       // a write is acknowledged before a quorum has it
	SkipLogSync    Bug = "skip-log-sync"   // entries of the Raft log are not synced
	StaleLeader    Bug = "stale-leader"    // who has led a shard goes on to serve it
	NoLatch        Bug = "no-latch"        // a strong read does not wait for writes below it
	IgnoreLocks    Bug = "ignore-locks"    // a strong read does not wait for prepared writes
	ForgetDecision Bug = "forget-decision" // who meets a lock past its TTL drops it unasked
	LostUpdate     Bug = "lost-update"     // a write does not look for newer versions
	DedupeOff      Bug = "dedupe-off"      // a repeated transaction is carried out again
	DropReverse    Bug = "drop-reverse"    // reverse halves of edges are not stored
	KeepOldHalves  Bug = "keep-old-halves" // replacing a file leaves its old halves behind
	EarlyRevision  Bug = "early-revision"  // a replica serves a revision before it has its rows
	IgnoreFloor    Bug = "ignore-floor"    // a read ignores the session's token
	NoisyApply     Bug = "noisy-apply"     // Apply depends on the clock
	SnapshotAhead  Bug = "snapshot-ahead"  // a snapshot claims an index too many
	NoChecksums    Bug = "no-checksums"    // damaged records of the Raft log are taken
	NoWatchdog     Bug = "no-watchdog"     // a leader whose disk stands still stays
	ClosedTooHigh  Bug = "closed-too-high" // a closed timestamp is above a write under way
	NoBarrier      Bug = "no-barrier"      // a new leader serves before its term's barrier
	StaleDocuments Bug = "stale-documents" // a deleted file stays in the search index

	UnscopedInEdges Bug = "unscoped-in-edges" // a restricted reader sees all incoming edges
	WriteFrozen     Bug = "write-frozen"      // a shard takes writes while it is being split or merged
	MergeForgets    Bug = "merge-forgets"     // a merge loses outcomes below a watermark
	KeysUnchecked   Bug = "keys-unchecked"    // two transactions may write one key
)
