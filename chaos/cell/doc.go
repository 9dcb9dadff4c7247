// Package cell runs one cell of the matrix of workloads and nemeses on a rig: it starts a cluster,
// drives traffic and faults, records everything and leaves a directory that says what came out.
//
//	phases   setup | clean: gate | faults: calm, fault, heal, health, calm ... | healed | final
//	traffic  =====================================================================
//	probes         =================================================================
//
// The directory of a run:
//
//	history.jsonl.gz   everything that was recorded; `chaos check DIR` judges it again
//	logs/n1.log ...    what the nodes wrote
//	verdict.json timeline.html latency.svg rate.svg   see package report
//
// Invariants:
//
//	CE1  Only a run whose verdict is true is good; a run that could not be made is an error.
//	CE2  A run starts with a healthy cluster and ends with one, or its verdict is false.
//	CE3  A node that ends though nobody ended it makes the verdict false.
//	CE4  A cell whose verdict at this commit, seed and length is true or false is not run again by a
//	     campaign. Unknown teaches nothing, so it is.
//	CE5  Cells that run side by side share the machine and nothing else. Each verdict is kept as soon
//	     as it is there; whoever is cut off loses the runs under way only.
//	CE6  A planted bug counts as caught only if the checker that it is there for finds it.
//	CE7  In the kill and wipe cells of W7 and W10, no read or ingest fails while one node is down.
package cell
