package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/codegraphdb/codegraph/vector"
)

const (
	codegraph = "codegraph"
	// forced is a graph below vector.GraphMinRows, where a node scans. No target uses it.
	forced  = "codegraph, forced"
	hnswlib = "hnswlib"
	faiss   = "faiss"
	// faissBatch gets all queries in one call, which lets it share a scan between them.
	faissBatch = "faiss, batched"
)

// suite is a data set with its peers, targets and results.
type suite struct {
	Name   string   `json:"name"`
	Recall float64  `json:"recall"`
	Curves []*curve `json:"curves"`

	rows     int
	large    bool               // at full size the set has vector.GraphMinRows
	peers    []peerIndex        // hnswlib first
	speedups map[string]float64 // the target against each system
}

func selectSuites(c config) ([]*suite, error) {
	baseline := peerIndex{hnswlib, fmt.Sprint("M=16,ef_construction=", c.efConstruction), "ef=%d", 16}
	all := map[string]suite{
		"code": {Recall: 0.98, rows: codeRows, speedups: map[string]float64{hnswlib: 3, faiss: 1},
			peers: []peerIndex{
				baseline,
				{faiss, "HNSW32", "efSearch=%d", 16},
				{faiss, "PQ64x4fs,RFlat", "k_factor_rf=%d", 2},
				{faiss, "RaBitQfs,RFlat", "k_factor_rf=%d", 2},
				{faiss, "IVF256,PQ128x4fs,RFlat", "k_factor_rf=6,nprobe=%d", 8},
			}},
		"million": {Recall: 0.95, rows: 1_000_000, speedups: map[string]float64{hnswlib: 1.5},
			peers: []peerIndex{
				baseline,
				{faiss, "IVF1024,PQ128x4fs,RFlat", "k_factor_rf=10,nprobe=%d", 8},
			}},
	}
	if c.rows != 0 && c.rows < 2000 {
		return nil, fmt.Errorf("-rows is %d, want at least 2000", c.rows)
	}
	var selected []*suite
	for name := range strings.SplitSeq(c.sets, ",") {
		s, ok := all[name]
		if !ok {
			return nil, fmt.Errorf("unknown set %q: use code or million", name)
		}
		s.large = s.rows >= vector.GraphMinRows
		if s.Name = name; c.rows != 0 && c.rows < s.rows {
			s.Name, s.rows = fmt.Sprintf("%s-reduced-to-%d", name, c.rows), c.rows
		}
		selected = append(selected, &s)
	}
	return selected, nil
}

func (s *suite) run(ctx context.Context, c config, d dataset) (err error) {
	dir, err := os.MkdirTemp("", "bench-vector")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	p, err := startPeers(ctx, c, dir, d)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.close()) }()
	if c.prepare {
		_, err := p.build(s.peers[0])
		return err
	}
	exact, err := p.call(request{Op: "exact"})
	if err != nil {
		return err
	}
	d.truth = exact.Hits
	if s.Curves, err = buildIndexes(ctx, d, s.large); err != nil {
		return err
	}
	for _, index := range s.peers {
		built, err := p.build(index)
		if err != nil {
			return err
		}
		s.Curves = append(s.Curves, built)
	}
	if err := s.measure(d, p); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(c.out, "vector-"+s.Name+".svg"), s.plot(), 0o644)
}

// measure sweeps every index, then times the points that decide the ratios again, in turns.
func (s *suite) measure(d dataset, p *peers) error {
	for _, c := range s.Curves {
		if err := c.sweep(d, s.Recall); err != nil {
			return err
		}
	}
	batched := *s.best(faiss)
	batched.System, batched.Points, batched.search = faissBatch, nil, p.searcher(&batched, true)
	if err := batched.sweep(d, s.Recall); err != nil {
		return err
	}
	s.Curves = append(s.Curves, &batched)
	for range 3 {
		for _, system := range []string{codegraph, forced, hnswlib, faiss, faissBatch} {
			c := s.best(system)
			if c == nil {
				continue
			}
			for _, point := range c.around(s.Recall) {
				if err := c.measure(d, point.Value); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// best returns the fastest index of a system, preferring those that reach the recall.
func (s *suite) best(system string) *curve {
	var best *curve
	bestQPS, bestReached := 0.0, false
	for _, c := range s.Curves {
		qps, reached := c.qpsAt(s.Recall)
		if c.System == system && (reached && !bestReached || reached == bestReached && qps > bestQPS) {
			best, bestQPS, bestReached = c, qps, reached
		}
	}
	return best
}
