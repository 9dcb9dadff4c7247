package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
)

// remote is a cluster of real processes, asked through gRPC.
type remote struct {
	dir     string
	nodes   *localcluster.Cluster
	client  *codegraph.Client
	shards  []*adminv1.ShardInfo
	changed bool // since the graph was empty

	graphs int // of at least spreadFrom vertices
	spread int // shards that had some of their vertices, summed up
	narrow int // graphs within one shard
}

// spreadFrom is how many vertices a graph has that is expected to lie in several shards.
const spreadFrom = 4

const (
	readyWithin  = 2 * time.Minute
	answerWithin = time.Minute
)

// startRemote starts a cluster in a directory of its own. Versions are collected soon: the graphs
// of thousands of scenarios lie in the same indexes.
func startRemote(nodes, shards int) (*remote, error) {
	dir, err := os.MkdirTemp("", "codegraph-tck-*")
	if err != nil {
		return nil, err
	}
	r := &remote{dir: dir}
	if err := r.start(nodes, shards); err != nil {
		return nil, errors.Join(err, r.stop())
	}
	return r, nil
}

func (r *remote) start(nodes, shards int) error {
	binary, err := filepath.Abs("bin/codegraphd")
	if err != nil {
		return err
	}
	r.nodes, err = localcluster.New(filepath.Join(r.dir, "cluster"), localcluster.Options{
		Nodes: nodes, Binary: binary,
		Args: []string{"--shards", strconv.Itoa(shards), "--retention", "1m"}})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), readyWithin)
	defer cancel()
	if err := r.nodes.Start(); err != nil {
		return err
	}
	if err := r.nodes.WaitReady(ctx); err != nil {
		return err
	}
	r.client, err = codegraph.Dial(ctx, codegraph.Options{Addresses: r.nodes.Addresses()})
	if err != nil {
		return err
	}
	list, err := r.client.Shards(ctx, false)
	r.shards = list.GetShards()
	return err
}

func (r *remote) stop() error {
	var err error
	if r.client != nil {
		err = r.client.Close()
	}
	if r.nodes != nil {
		_, serr := r.nodes.Stop()
		err = errors.Join(err, serr)
	}
	return errors.Join(err, os.RemoveAll(r.dir))
}

// Reset implements tck.Database. The query that empties the graph says where it was.
func (r *remote) Reset(procedures []tck.Procedure) error {
	if r.changed {
		result, err := r.Run("MATCH (n) WITH n, elementId(n) AS id DETACH DELETE n RETURN id", nil)
		if err != nil {
			return err
		}
		r.changed = false
		r.measure(result.Rows)
	}
	if len(procedures) > 0 {
		return &tck.Failure{Refused: true, Err: errors.New("a client cannot define procedures")}
	}
	return nil
}

// measure counts the shards of a graph.
func (r *remote) measure(ids [][]any) {
	if len(ids) < spreadFrom {
		return
	}
	in := map[uint64]bool{}
	for _, row := range ids {
		text, _ := row[0].(string)
		id, _ := graph.ParseVertexID(text)
		for _, s := range r.shards {
			if slot := uint32(id.Slot()); s.GetSlotLo() <= slot && slot <= s.GetSlotHi() {
				in[s.GetId()] = true
			}
		}
	}
	r.graphs++
	r.spread += len(in)
	if len(in) == 1 {
		r.narrow++
	}
}

// mean is the number of shards per graph.
func (r *remote) mean() float64 { return float64(r.spread) / float64(max(r.graphs, 1)) }

// Run implements tck.Database.
func (r *remote) Run(text string, params map[string]any) (*tck.Result, error) {
	req := &queryv1.ExecuteRequest{Query: text, Parameters: map[string]*queryv1.Value{}}
	for name, v := range params {
		req.Parameters[name] = wire.Value(v)
	}
	ctx, cancel := context.WithTimeout(context.Background(), answerWithin)
	defer cancel()
	answer, err := r.client.QueryAll(ctx, req)
	if err != nil {
		return nil, failure(err)
	}
	if c := answer.Trailer.GetChanges(); c.GetVerticesCreated() > 0 {
		r.changed = true
	}
	out := &tck.Result{Columns: answer.Columns}
	for _, row := range answer.Rows {
		values := make([]any, len(row))
		for i, v := range row {
			if values[i], err = valueOf(v); err != nil {
				return nil, err
			}
		}
		out.Rows = append(out.Rows, values)
	}
	return out, nil
}

// failure puts an error into openCypher's words, as far as the cluster has said them.
func failure(err error) error {
	var e *codegraph.Error
	if !errors.As(err, &e) || e.Detail.GetCypher() == nil {
		return fmt.Errorf("%s: %w", graph.KindOf(err), err)
	}
	c := e.Detail.GetCypher()
	out := &tck.Failure{Type: c.GetType(), Detail: c.GetDetail(), Phase: tck.CompileTime,
		Refused: graph.IsKind(err, graph.KindUnsupported), Err: err}
	if c.GetRuntime() {
		out.Phase = tck.Runtime
	}
	return out
}
