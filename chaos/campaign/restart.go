//go:build linux

package campaign

import (
	"context"
	"encoding/base64"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/chaos/rig"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	stateRepo     = "state"
	ownersAtOnce  = 200 // files of one revision
	vertexesEach  = 32  // of a file
	docBytes      = graph.MaxDoc
	servingWithin = 2 * time.Minute
)

// restarts gives every node a lot of state and kills one after the other.
func (r *run) restarts(ctx context.Context) error {
	began := time.Now()
	for rev := 0; ; rev++ {
		least, err := r.leastState(ctx)
		if err != nil {
			return err
		}
		r.Log("restart: %d MB after %v", least/1e6, time.Since(began).Round(time.Second))
		if least >= r.State {
			break
		}
		if err := r.grow(ctx, rev); err != nil {
			return err
		}
	}
	for n := range r.Rounds {
		if err := r.restart(ctx, n); err != nil {
			return err
		}
		r.result.Done++
	}
	return nil
}

// leastState returns the state of the node that has least.
func (r *run) leastState(ctx context.Context) (least int64, err error) {
	shards, err := r.rig.Shards(ctx, false)
	by := map[string]int64{}
	for _, s := range shards {
		for _, rep := range s.GetReplicas() {
			by[rep.GetNodeId()] += int64(rep.GetDiskBytes())
		}
	}
	for _, n := range by {
		if least == 0 || n < least {
			least = n
		}
	}
	return least, err
}

// stateKey is the key of a function in revision rev.
func stateKey(rev, file, i int) string {
	return fmt.Sprintf("gomod example.test/%[1]s `example.test/%[1]s/r%[2]df%[3]d`/F%[4]d().",
		stateRepo, rev, file, i)
}

// grow brings in a revision with new files, full of text that does not shrink.
func (r *run) grow(ctx context.Context, rev int) error {
	im, err := r.rig.Client().OpenImport(ctx, codegraph.OpenOptions{Repo: stateRepo,
		Revision: fmt.Sprintf("r%d", rev), Partial: true})
	if err != nil {
		return err
	}
	defer im.Abort("not committed")
	raw := make([]byte, docBytes*3/4)
	for f := range ownersAtOnce {
		path := fmt.Sprintf("r%df%d/x.go", rev, f)
		facts := &graph.OwnerFacts{Repo: im.RepoID(), Path: path, Source: graph.SourceTreeSitter,
			Status: graph.StatusOK, Home: graph.SlotOf(stateKey(rev, f, 0))}
		for i := range vertexesEach {
			for at := range raw {
				raw[at] = byte(r.rng.Uint32())
			}
			key := stateKey(rev, f, i)
			facts.Vertices = append(facts.Vertices, graph.Vertex{ID: graph.IDOf(key),
				Kind: graph.Function, Key: key, Repo: im.RepoID(), Path: path, Name: fmt.Sprintf("F%d", i),
				Span: graph.Span{Line: 1}, Source: graph.SourceTreeSitter,
				Doc: base64.StdEncoding.EncodeToString(raw)})
		}
		if err := im.Put(ctx, facts); err != nil {
			return err
		}
	}
	if err := im.Seal(ctx); err != nil {
		return err
	}
	_, err = im.Commit(ctx, &ingestv1.Stats{})
	return err
}

// restart kills a node and measures how long it takes until it serves, beginning with its start.
func (r *run) restart(ctx context.Context, n int) error {
	if err := r.rig.WaitHealthy(ctx); err != nil {
		return err
	}
	node := n % r.rig.Size()
	state, err := r.leastState(ctx)
	if err != nil {
		return err
	}
	if _, err := r.rig.KillNodes(node); err != nil {
		return err
	}
	log, err := logBytes(r.rig.DataDir(node))
	if err != nil {
		return err
	}
	client, err := r.rig.Dial(codegraph.Options{RetryFor: servingWithin, ConnectFor: servingWithin,
		Gateway: true}, node)
	if err != nil {
		return err
	}
	defer client.Close()
	began := time.Now()
	if err := r.rig.Revive(node); err != nil {
		return err
	}
	took, err := r.serves(ctx, client, node, began)
	r.result.Starts = append(r.result.Starts, Start{Round: n + 1, Node: rig.Name(node),
		Seconds: took.Seconds(), StateBytes: state, LogBytes: log})
	r.Log("restart %d: %s with %d MB, log %d MB: serves after %v", n+1, rig.Name(node), state/1e6,
		log/1e6, took.Round(time.Millisecond))
	return err
}

// serves waits until a node is ready and has answered a read by itself.
func (r *run) serves(ctx context.Context, client *codegraph.Client, node int, began time.Time) (
	time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, servingWithin)
	defer cancel()
	_, err := client.GetSymbol(ctx, &queryv1.GetSymbolRequest{Ref: codegraph.Ref(stateKey(0, 0, 0)),
		Options: &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_SNAPSHOT}})
	for err == nil && !r.rig.Status(ctx)[node].Ready {
		err = pace.Sleep(ctx, 20*time.Millisecond)
	}
	return time.Since(began), err
}

// logBytes sums the logs below a data directory up.
func logBytes(dir string) (sum int64, err error) {
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() || !strings.Contains(path, "/raftlog/") {
			return err
		}
		info, err := d.Info()
		if err == nil {
			sum += info.Size()
		}
		return err
	})
	return sum, err
}
