package callgraph

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	codegraph "github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/bench/drive"
)

const (
	steps = 8 // calls that lead from one to the other, at most
	apart = 5 // one pair in so many is drawn without a way between them
	seed  = 5
)

// sizes say how much is drawn.
type sizes struct {
	starts int // vertices that questions begin at
	far    int // of these, for walks of any depth
	paths  int // pairs of vertices
	names  int // that are searched for
}

// In a large graph some answers take the peers seconds each.
var usual, few = sizes{300, 300, 200, 300}, sizes{100, 10, 10, 10}

// callGraph is what one repository's vertices call, as the nodes export it.
type callGraph struct {
	keys  []string
	names []string
	calls [][2]int32 // from, to; each once
	of    map[string]int32
}

// add exports a repository. Calls of what it does not define are left out: no question leads there.
func (g *callGraph) add(ctx context.Context, c *codegraph.Client, repo string) error {
	req := &queryv1.ExportRequest{Repo: repo, EdgeTypes: []string{"CALLS"}}
	for m, err := range c.Export(ctx, req) {
		if err != nil {
			return fmt.Errorf("export %s: %w", repo, err)
		}
		if s := m.GetSymbol(); s != nil {
			if _, had := g.of[s.GetId()]; !had {
				g.of[strings.Clone(s.GetId())] = int32(len(g.keys))
				g.keys = append(g.keys, strings.Clone(s.GetKey()))
				g.names = append(g.names, strings.Clone(s.GetName()))
			}
		}
		if e := m.GetEdge(); e.GetType() == "CALLS" {
			src, known := g.of[e.GetSourceId()]
			if dst, both := g.of[e.GetTargetId()]; known && both {
				g.calls = append(g.calls, [2]int32{src, dst})
			}
		}
	}
	return nil
}

func (g *callGraph) vertex(i int32) drive.Vertex {
	return drive.Vertex{ID: int64(i), Key: g.keys[i]}
}

// inputs draws what is asked about, the same from the same graph: vertices by the calls that lead
// to them, so that what is called often is asked about often.
func (g *callGraph) inputs(n sizes) (*drive.Inputs, error) {
	if len(g.calls) < 10*n.starts {
		return nil, fmt.Errorf("%d calls are too few to draw from", len(g.calls))
	}
	next := make(map[int32][]int32, len(g.keys))
	for _, c := range g.calls {
		next[c[0]] = append(next[c[0]], c[1])
	}
	r := rand.New(rand.NewPCG(seed, seed))
	in := &drive.Inputs{Far: n.far}
	drawn, words := map[int32]bool{}, map[string]bool{}
	for tries := 0; len(in.Starts) < n.starts || len(in.Prefixes) < n.names; tries++ {
		if tries > 1000*n.starts {
			return nil, errors.New("the graph has too few names to draw from")
		}
		v := g.calls[r.IntN(len(g.calls))][1]
		if !drawn[v] && len(in.Starts) < n.starts {
			drawn[v] = true
			in.Starts = append(in.Starts, g.vertex(v))
		}
		prefix, part := searched(g.names[v])
		if part != "" && !words[prefix] && !words[part] && len(in.Prefixes) < n.names {
			words[prefix], words[part] = true, true
			in.Prefixes, in.Substrings = append(in.Prefixes, prefix), append(in.Substrings, part)
		}
	}
	for len(in.Pairs) < n.paths {
		from := g.calls[r.IntN(len(g.calls))][0]
		to := from
		for range 1 + r.IntN(steps) {
			if next[to] != nil {
				to = next[to][r.IntN(len(next[to]))]
			}
		}
		if len(in.Pairs)%apart == 0 {
			to = g.calls[r.IntN(len(g.calls))][1]
		}
		if from != to {
			in.Pairs = append(in.Pairs, [2]drive.Vertex{g.vertex(from), g.vertex(to)})
		}
	}
	return in, nil
}

// searched returns what somebody types who looks for a name: its beginning, and a part of it.
func searched(name string) (prefix, part string) {
	const typed = 6
	low := strings.ToLower(name)
	odd := func(r rune) bool { return r < 'a' || r > 'z' }
	if len(low) < 2*typed || strings.ContainsFunc(low, odd) {
		return "", ""
	}
	return low[:typed], low[len(low)-typed-1 : len(low)-1]
}

// write puts graph and inputs where the drivers of all databases find them.
func (g *callGraph) write(dir string, in *drive.Inputs) error {
	err := table(filepath.Join(dir, "symbol.csv"), len(g.keys), func(i int) []string {
		return []string{strconv.Itoa(i), g.keys[i], g.names[i], strings.ToLower(g.names[i])}
	})
	if err != nil {
		return err
	}
	err = table(filepath.Join(dir, "calls.csv"), len(g.calls), func(i int) []string {
		return []string{strconv.Itoa(int(g.calls[i][0])), strconv.Itoa(int(g.calls[i][1]))}
	})
	if err != nil {
		return err
	}
	b, err := json.Marshal(in)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "inputs.json"), b, 0o644) // last: then all is there
}

func countRows(path string) (n int, err error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	for r := csv.NewReader(f); ; n++ {
		if _, err := r.Read(); errors.Is(err, io.EOF) {
			return n, nil
		} else if err != nil {
			return 0, err
		}
	}
}

func table(path string, rows int, row func(i int) []string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := csv.NewWriter(f)
	for i := range rows {
		if err := w.Write(row(i)); err != nil {
			return errors.Join(err, f.Close())
		}
	}
	w.Flush()
	return errors.Join(w.Error(), f.Close())
}
