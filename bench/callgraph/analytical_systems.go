package callgraph

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	codegraph "github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

const neo4j = "Neo4j"

const (
	loadLimit = 10 * time.Minute // for one statement that loads a peer
	killAfter = 15 * time.Second // for a peer that ignores a time limit
)

//go:embed testdata/Neo4jCypher.java
var neo4jCypherSource []byte

//go:embed testdata/kuzu-cypher.js
var kuzuCypherSource []byte

// outcome is the result of one execution. Values are text, and null is the empty string.
type outcome struct {
	Millis float64    `json:"ms"` // until the last row or the error
	Rows   [][]string `json:"rows"`
	Error  string     `json:"error"`
}

// system is a database that executes Cypher within a time limit.
type system struct {
	name    string
	execute func(query string, limit time.Duration) outcome
}

func millis(d time.Duration) float64 { return d.Seconds() * 1e3 }

// ownSystem executes queries on the nodes, with their default limits on rows, edges and memory.
func ownSystem(ctx context.Context, c *codegraph.Client) system {
	return system{ours, func(query string, limit time.Duration) outcome {
		began := time.Now()
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		rows, err := queryRows(ctx, c, query, nil)
		out := outcome{Millis: millis(time.Since(began)), Rows: rows}
		if err != nil {
			out.Error = err.Error()
		}
		return out
	}}
}

// queryRows returns a query's rows in the form of outcome.Rows.
func queryRows(ctx context.Context, c *codegraph.Client, query string, o *queryv1.ReadOptions) (
	[][]string, error) {
	result, err := c.QueryAll(ctx, &queryv1.ExecuteRequest{Query: query, Options: o})
	if err != nil {
		return nil, err
	}
	for _, gap := range result.Trailer.GetGaps() {
		if gap.GetPartial() {
			return nil, fmt.Errorf("partial result: %s", gap.GetDetail())
		}
	}
	rows := make([][]string, len(result.Rows))
	for i, values := range result.Rows {
		rows[i] = make([]string, len(values))
		for j, value := range values {
			switch v := value.GetKind().(type) {
			case *queryv1.Value_NullValue:
			case *queryv1.Value_StringValue:
				rows[i][j] = v.StringValue
			case *queryv1.Value_IntValue:
				rows[i][j] = strconv.FormatInt(v.IntValue, 10)
			case *queryv1.Value_BoolValue:
				rows[i][j] = strconv.FormatBool(v.BoolValue)
			default:
				return nil, fmt.Errorf("cannot compare the value %v", value)
			}
		}
	}
	return rows, nil
}

// execute sends a query to a peer's driver, which replies with an outcome as one line of JSON.
func (d *database) execute(query string, limit time.Duration) (out outcome) {
	began := time.Now()
	watchdog := time.AfterFunc(limit+killAfter, func() { _ = d.cmd.Process.Kill() })
	defer watchdog.Stop()
	request := map[string]any{"query": query, "limit_ms": limit.Milliseconds()}
	err := json.NewEncoder(d.tasks).Encode(request)
	if err == nil {
		var line []byte
		if line, err = d.says.ReadBytes('\n'); err == nil {
			err = json.Unmarshal(line, &out)
		}
	}
	if err != nil {
		return outcome{Millis: millis(time.Since(began)), Error: "driver: " + err.Error()}
	}
	return out
}

// startPeer starts Neo4j or Kuzu, embedded in its driver, and loads the tables in dir.
func (b *Bench) startPeer(ctx context.Context, name, dir string) (*database, error) {
	peers, err := filepath.Abs(b.Peers)
	if err != nil {
		return nil, err
	}
	var command, load []string
	if name == neo4j {
		var classpath []byte
		classpath, err = os.ReadFile(filepath.Join(peers, "neo4j/classpath"))
		source := filepath.Join(dir, "Neo4jCypher.java")
		err = errors.Join(err, os.WriteFile(source, neo4jCypherSource, 0o644))
		command = []string{"java", "-Xms4g", "-Xmx4g", "-XX:+UseParallelGC", "-cp", string(classpath),
			source}
		load = loadNeo4j(dir)
	} else {
		module, source := filepath.Join(peers, "kuzu/node_modules/kuzu"), filepath.Join(dir, "kuzu.js")
		_, err = os.Stat(module)
		err = errors.Join(err, os.WriteFile(source, kuzuCypherSource, 0o644))
		command, load = []string{"node", source, module}, loadKuzu(dir)
	}
	if err != nil {
		return nil, fmt.Errorf("%w; remedy: run scripts/peers.sh kuzu neo4j", err)
	}
	began := time.Now()
	d, err := start(ctx, name, b.Log, command[0], append(command[1:], filepath.Join(dir, name))...)
	if err != nil {
		return nil, err
	}
	for _, query := range load {
		if out := d.execute(query, loadLimit); out.Error != "" {
			return nil, errors.Join(fmt.Errorf("load %s: %s: %s", name, query, out.Error), d.stop())
		}
	}
	_, _ = fmt.Fprintf(b.Log, "bench: %s loaded in %.0f s\n", name, time.Since(began).Seconds())
	return d, nil
}
