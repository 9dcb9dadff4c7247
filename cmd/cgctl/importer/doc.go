// Package importer turns source trees into revisions in a cluster. An Importer ingests a tree once,
// a Watcher ingests it whenever files are saved, and a Worker runs the cluster's ingest jobs. Audit
// checks a stored revision against its tree. Flags and output formats belong to the commands.
//
// Invariants:
//
//	IM1  Incremental state is used only if the cluster still has the revision that it describes.
//	IM2  A job's revision is committed at most once, however many workers have leased the job.
//	IM3  A worker removes clones only on a list of sources that the cluster marked as fresh.
package importer
