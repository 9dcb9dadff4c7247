package importer

import (
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/ingest"
)

// logSkipped logs the documents of SCIP indexes that were not ingested.
func (i Importer) logSkipped(r *ingest.Report) {
	const limit = 10
	for n, l := range r.LeftOutList {
		if n == limit {
			i.Logf("... and more; see the summary")
			return
		}
		i.Logf("index: skipped %q: %s", l.Path, l.Reason)
	}
}

// logProblems logs files that an internal error kept out, and files that changed meanwhile.
func (i Importer) logProblems(r *ingest.Report) {
	for _, d := range r.Defects {
		i.Logf("please report: skipped %q after an internal error: %s", d.Path, d.What)
	}
	if n := len(r.Touched); n > 0 {
		i.Logf("%d files changed during the ingest, including %q: ingest again", n, r.Touched[0])
	}
}

func ingestStats(r *ingest.Report) *ingestv1.Stats {
	return &ingestv1.Stats{Files: uint64(r.Files), PartialFiles: uint64(r.PartialAll),
		Lines: uint64(r.StoredLines), Vertices: uint64(r.Vertices), Edges: uint64(r.EdgeCount()),
		Unresolved: uint64(r.Unresolved), SkippedFiles: uint64(r.SkippedCode),
		GapFamilies: uint32(r.GapFamilies), UsesRecorded: true,
		UnrecordedFamilies: uint32(r.Unrecorded)}
}
