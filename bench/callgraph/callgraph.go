package callgraph

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph/bench/drive"
)

// Bench is one run against nodes that have taken in their repositories.
type Bench struct {
	Out, Log  io.Writer
	Addresses []string // of the nodes, in clear text
	Repos     []string
	Edges     int64   // of all types that these have
	Peers     string  // directory of scripts/peers.sh
	Dir       string  // keeps the exported graph for further runs on the same; empty: nothing does
	Seconds   float64 // of a measurement, at least
	Only      string  // one question, or "analytical"; empty: all
	Alone     bool    // without the peers, for a quick look: nothing is compared, no bar holds
}

// large tells whether the graph is one with bars of its own.
func (b *Bench) large() bool { return b.Edges >= 10_000_000 }

// apart tells whether nodes lack replicas of some shards, so that hops cross the network. No bar
// holds then.
func (b *Bench) apart() bool { return len(b.Addresses) > 3 }

// asked are the questions; the first two have no counterpart in other databases.
var asked = []string{drive.Empty, drive.Strong, drive.ByKey, drive.Callers, drive.Depth3,
	drive.AnyDepth, drive.Path, drive.Prefix, drive.Substring}

var crowds = []int{1, 8, 64} // clients

// cell is one measurement.
type cell struct {
	Question string `json:"question"`
	Clients  int    `json:"clients"`
	System   string `json:"system"`
	drive.Figures

	of     *database
	rounds []drive.Figures
	took   time.Duration
}

// Run measures everything and returns how many bars were missed.
func (b *Bench) Run(ctx context.Context) (missed int, err error) {
	var analytical *analyticalReport
	if b.Only == onlyAnalytical || b.Only == "" && !b.large() {
		if analytical, err = b.analytical(ctx); err != nil {
			return 0, err
		}
		if b.Only == onlyAnalytical {
			return analytical.print(b.Out, len(b.Addresses))
		}
	}
	dir := b.Dir
	if dir == "" {
		if dir, err = os.MkdirTemp("", "codegraph-bench-*"); err != nil {
			return 0, err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	}
	// PostgreSQL is another user.
	if err := errors.Join(os.MkdirAll(dir, 0o755), os.Chmod(dir, 0o755)); err != nil {
		return 0, err
	}
	g, err := b.exported(ctx, dir)
	if err != nil {
		return 0, err
	}
	all, err := b.open(ctx, dir)
	for _, d := range all {
		defer func() { err = errors.Join(err, d.stop()) }()
	}
	if err != nil {
		return 0, err
	}
	questions := slices.DeleteFunc(slices.Clone(asked), func(q string) bool {
		return b.Only != "" && q != b.Only && q != drive.Empty
	})
	for _, addr := range b.Addresses {
		if err := b.warm(ctx, addr, dir, questions); err != nil {
			return 0, err
		}
	}
	for _, q := range questions {
		if err := b.compare(q, all); err != nil {
			return 0, err
		}
	}
	cells, err := b.measure(questions, all)
	if err != nil {
		return 0, err
	}
	return b.report(g, cells, analytical)
}

// rounds is into how many parts a measurement is cut. All cells take turns, so that what else the
// machine does meets them alike.
const rounds = 7

// measure gives each figure as the median of its rounds. A cell whose passes are long has fewer.
func (b *Bench) measure(questions []string, all []*database) (cells []cell, err error) {
	for _, q := range questions {
		for _, clients := range crowds {
			for _, d := range with(q, all) {
				// 64 searches of a peer that reach most of a large graph need more than 24 GB.
				if !b.large() || clients < 64 || d.name == ours || q == drive.ByKey {
					cells = append(cells, cell{Question: q, Clients: clients, System: d.name, of: d})
				}
			}
		}
	}
	for round := range rounds {
		for i := range cells {
			c, began := &cells[i], time.Now()
			if c.took.Seconds() > 1.5*b.Seconds {
				continue
			}
			f, err := c.of.do(drive.Task{Question: c.Question, Clients: c.Clients,
				Seconds: b.Seconds / rounds})
			if err != nil {
				return nil, err
			}
			c.rounds, c.took = append(c.rounds, f), c.took+time.Since(began)
			c.Figures = median(c.rounds)
			fmt.Fprintf(b.Log, "bench: round %d, %s, %d clients, %s: p95 %.2f ms, %.0f/s\n", round+1,
				c.Question, c.Clients, c.System, f.P95, f.Rate)
		}
	}
	return cells, nil
}

func median(all []drive.Figures) (out drive.Figures) {
	var rate, p50, p95, p99, each []float64
	for _, f := range all {
		out.Ops += f.Ops
		rate, each = append(rate, f.Rate), append(each, f.Each)
		p50, p95, p99 = append(p50, f.P50), append(p95, f.P95), append(p99, f.P99)
	}
	middle := func(list []float64) float64 {
		slices.Sort(list)
		return (list[(len(list)-1)/2] + list[len(list)/2]) / 2
	}
	out.Rate, out.Each = middle(rate), middle(each)
	out.P50, out.P95, out.P99 = middle(p50), middle(p95), middle(p99)
	return out
}

// extent is how large an exported graph is.
type extent struct{ vertices, calls int }

// exported makes sure that dir has the graph, and nothing of the peers.
func (b *Bench) exported(ctx context.Context, dir string) (x extent, err error) {
	defer debug.FreeOSMemory() // the databases need it
	if _, err = os.Stat(filepath.Join(dir, "inputs.json")); err != nil {
		err = b.export(ctx, dir)
	}
	for _, name := range []string{"postgres", "kuzu", "kuzu.wal"} {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
	}
	if err == nil {
		x.vertices, err = countRows(filepath.Join(dir, "symbol.csv"))
	}
	if err == nil {
		x.calls, err = countRows(filepath.Join(dir, "calls.csv"))
	}
	return x, err
}

// export writes the graph and what is asked about it into dir.
func (b *Bench) export(ctx context.Context, dir string) (err error) {
	c, err := dial(ctx, b.Addresses)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	g := &callGraph{of: map[string]int32{}}
	for _, repo := range b.Repos {
		if err := g.add(ctx, c, repo); err != nil {
			return err
		}
	}
	n := usual
	if b.large() {
		n = few
	}
	in, err := g.inputs(n)
	if err != nil {
		return err
	}
	fmt.Fprintf(b.Log, "bench: %d vertices, %d calls exported\n", len(g.keys), len(g.calls))
	return g.write(dir, in)
}

// open starts all databases. They load the graph before they take the first task.
func (b *Bench) open(ctx context.Context, dir string) (all []*database, err error) {
	openers := []func(context.Context, string) (*database, error){b.own, b.openPostgres, b.openKuzu}
	if b.Alone {
		openers = openers[:1]
	}
	for _, open := range openers {
		d, err := open(ctx, dir)
		if err != nil {
			return all, err
		}
		all = append(all, d)
	}
	return all, nil
}

// with returns the databases that are asked a question.
func with(question string, all []*database) []*database {
	if question == drive.Empty || question == drive.Strong {
		return all[:1]
	}
	return all
}

// compare has all databases answer a question, which also warms them (Q1).
func (b *Bench) compare(question string, all []*database) error {
	var first []string
	for _, d := range with(question, all) {
		f, err := d.do(drive.Task{Question: question})
		if err != nil {
			return err
		}
		if first == nil {
			first = f.Answers
		}
		for i, a := range f.Answers {
			if a != first[i] {
				return fmt.Errorf("%s, input %d: %s says %s, %s says %s", question, i, all[0].name,
					first[i], d.name, a)
			}
		}
	}
	fmt.Fprintf(b.Log, "bench: %s: %d answers compared\n", question, len(first))
	return nil
}

// report prints the table and, as the last line, everything as JSON.
func (b *Bench) report(g extent, cells []cell, analytical *analyticalReport) (int, error) {
	fmt.Fprintf(b.Out, "%d vertices, %d calls between them, %d nodes\n", g.vertices, g.calls,
		len(b.Addresses))
	fmt.Fprintf(b.Out, "%-19s %7s %-11s %8s %8s %8s %9s %9s\n", "question", "clients", "system",
		"p50 ms", "p95 ms", "p99 ms", "per s", "us/found")
	for _, c := range cells {
		fmt.Fprintf(b.Out, "%-19s %7d %-11s %8.2f %8.2f %8.2f %9.0f %9.2f\n", c.Question, c.Clients,
			c.System, c.P50, c.P95, c.P99, c.Rate, c.Each)
	}
	missed := []string{}
	switch {
	case b.Alone || b.Only != "" || b.apart():
	case b.large():
		missed = judgeLarge(cells)
	default:
		missed = judge(cells)
	}
	if analytical != nil {
		fmt.Fprint(b.Out, "\n", analytical.table())
		missed = append(missed, analytical.missed...)
	}
	line, err := json.Marshal(map[string]any{"vertices": g.vertices, "calls": g.calls,
		"nodes": len(b.Addresses), "cells": cells, "analytical": analytical, "missed": missed})
	if err != nil {
		return 0, err
	}
	_, err = fmt.Fprintf(b.Out, "%s\n", line)
	return len(missed), err
}
