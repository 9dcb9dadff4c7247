package e2e

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// startManaged starts a cluster with extra node flags.
func startManaged(t *testing.T, nodes int, args ...string) managed {
	c, err := localcluster.New(filepath.Join(t.TempDir(), "cluster"), localcluster.Options{
		Nodes: nodes, Name: "chaos", TLS: true, Binary: filepath.Join(programs, "codegraphd"),
		Args: append(args, "--cache-size=32MiB", "--workers=0")})
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{Cluster: c, t: t}
	t.Cleanup(r.end)
	r.start()
	return managed{r, r.client()}
}

// rows runs a strong query, or one as of a timestamp, and returns its rows as sorted text.
func (e managed) rows(at uint64, query string) (out []string) {
	e.t.Helper()
	options := readOptions(true)
	options.AsOf = at
	res, err := e.db.QueryAll(e.t.Context(), &queryv1.ExecuteRequest{Query: query, Options: options})
	if err != nil {
		e.t.Fatalf("%s: %v", query, err)
	}
	for _, row := range res.Rows {
		out = append(out, fmt.Sprint(row))
	}
	slices.Sort(out)
	return out
}

// graphAt returns the vertices, the edges and a search result with source text; zero means now.
func (e managed) graphAt(at uint64) []string {
	e.t.Helper()
	options := readOptions(true)
	options.AsOf, options.MaxRows = at, 10
	found, err := e.db.Search(e.t.Context(),
		&queryv1.SearchRequest{Text: "next step", SnippetLines: 2, Options: options})
	if err != nil || len(found.GetSnippets()) == 0 {
		e.t.Fatalf("search: %v, %v", found, err)
	}
	return slices.Concat(e.rows(at, "MATCH (n) RETURN n.key, labels(n), properties(n)"),
		e.rows(at, "MATCH (a)-[r]->(b) RETURN a.key, type(r), b.key"),
		e.rows(at, "MATCH (a:Account)<-[r]-(b) RETURN a.key, b.key"),
		[]string{fmt.Sprint(found.GetSymbols(), found.GetScores(), found.GetSnippets())})
}

func (e managed) wantGraph(at uint64, want []string) {
	e.t.Helper()
	got := e.graphAt(at)
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			e.t.Fatalf("as of %d, row %d is\n%s\nwant\n%s", at, i, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		e.t.Fatalf("as of %d: %d rows, want %d", at, len(got), len(want))
	}
}

type listedBackup struct {
	ID        string
	Timestamp uint64 `json:",string"`
	Layers    int
	Scheduled bool
}

func (e managed) backups(flags ...string) []listedBackup {
	e.t.Helper()
	var list struct{ Backups []listedBackup }
	p := e.cgctl(e.t.Context(), append([]string{"backup", "list", "-o", "json"}, flags...)...)
	if p.wait() != 0 || json.Unmarshal(p.out.Bytes(), &list) != nil {
		e.t.Fatal(p)
	}
	return list.Backups
}

// awaitTask waits until the newest backup or restore satisfies ok.
func (e managed) awaitTask(what string, ok func(*adminv1.BackupTask) bool) {
	e.t.Helper()
	wait(e.t, 2*readyWithin, what, func() bool {
		status, _ := e.db.BackupStatus(e.t.Context())
		tasks := status.GetTasks()
		if len(tasks) > 0 && tasks[0].GetState() == "failed" {
			e.t.Fatal(tasks[0])
		}
		return len(tasks) > 0 && ok(tasks[0])
	})
}

func taskDone(t *adminv1.BackupTask) bool { return t.GetState() == "done" }
