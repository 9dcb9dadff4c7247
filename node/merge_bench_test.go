package node

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/settings"
)

// BenchmarkBulkMerge merges rows, half of which exist, on one node with its commit. Ten times the
// rows should take at most twelve times as long.
func BenchmarkBulkMerge(b *testing.B) {
	for _, indexed := range []bool{false, true} {
		for _, rows := range []int{1000, 10_000} {
			b.Run(fmt.Sprintf("indexed=%t/rows=%d", indexed, rows), func(b *testing.B) {
				run := startForMerge(b)
				for i := 0; b.Loop(); i++ {
					b.StopTimer()
					if indexed {
						run("CREATE INDEX FOR (n:L%d) ON (n.id)", i)
					}
					run("UNWIND range(1, %d, 2) AS i CREATE (:L%d {id: i})", rows, i)
					run("MATCH (n:L%d) RETURN n LIMIT 1", i) // waits until that is resolved
					b.StartTimer()
					run("UNWIND range(1, %d) AS i MERGE (:L%d {id: i})", rows, i)
				}
			})
		}
	}
}

func startForMerge(b *testing.B) (run func(format string, args ...any)) {
	const anyPort = "127.0.0.1:0"
	n, err := Start(Options{DataDir: b.TempDir(), ClusterName: "c", ListenClient: anyPort,
		ListenPeer: anyPort, ListenGossip: anyPort, ListenOps: anyPort, CacheSize: 256 << 20,
		Retention: time.Hour,
		Founding:  settings.Founding{BootstrapExpect: 1}, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = n.Stop() })
	db, err := codegraph.Dial(b.Context(),
		codegraph.Options{Addresses: []string{n.servers.clientL.Addr().String()}})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = db.Close() })
	query := func(text string) error {
		_, err := db.QueryAll(b.Context(), &queryv1.ExecuteRequest{Query: text, Options: strong()})
		return err
	}
	eventually.Nil(b, "the node serves", func() error { return query("MERGE (:Ready)") })
	return func(format string, args ...any) {
		if err := query(fmt.Sprintf(format, args...)); err != nil {
			b.Fatal(err)
		}
	}
}
