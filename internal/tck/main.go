// Command tck grades Cypher by the features of openCypher's technology compatibility kit: the
// reference evaluator, the engine on a graph in memory, and a cluster of real processes through
// gRPC. It prints the scores of each folder and ends in one line of JSON; `make tck` runs it. It
// fails where the features are missing or where less passes than must.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/querytest/graded"
	"github.com/codegraphdb/codegraph/query/querytest/reference"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
)

// bars are the shares that must pass, in percent. What a tier without one reaches is printed.
func bars() tck.Bars { return tck.Bars{tck.Read: 99, tck.Write: 97} }

// minSpread is the least mean number of shards that the graph of a scenario lies in.
const minSpread = 2

// run is what is asked for.
type run struct {
	dir, only     string
	show          int
	nodes, shards int

	figures map[string]any
	missed  []string
	last    *tck.Report // of the engine in memory, with which the cluster is compared
}

func main() {
	r := &run{figures: map[string]any{}, missed: []string{}}
	flag.StringVar(&r.dir, "dir", "../shared/tck", "directory with features/ and graphs/")
	flag.StringVar(&r.only, "only", "", "run only scenarios whose place or name contains this")
	flag.IntVar(&r.show, "show", 20, "how many of the scenarios that did not pass to explain")
	flag.IntVar(&r.nodes, "nodes", 3, "nodes of the cluster")
	flag.IntVar(&r.shards, "shards", 8, "shards of the cluster")
	names := flag.String("db", "reference,engine,cluster", "what to grade; plain is the engine "+
		"without what makes it fast, counted reads with plans that are kept and go by statistics")
	flag.Parse()
	if err := r.all(strings.Split(*names, ",")); err != nil {
		fmt.Fprintln(os.Stderr, "tck:", err)
		os.Exit(1)
	}
	if len(r.missed) > 0 {
		os.Exit(1)
	}
}

func (r *run) all(names []string) error {
	all, err := tck.Load(filepath.Join(r.dir, "features"))
	if err != nil {
		return fmt.Errorf("%w; TCK=dir names the directory of the kit", err)
	}
	all = tck.Select(all, r.only)
	for _, name := range names {
		if err := r.one(name, all); err != nil {
			return err
		}
	}
	r.figures["missed"] = r.missed
	return json.NewEncoder(os.Stdout).Encode(r.figures)
}

func (r *run) one(name string, all []tck.Scenario) error {
	switch name {
	case "reference":
		r.grade(name, &reference.Graded{}, all)
	case "engine":
		r.last = r.grade(name, &graded.Writer{}, all)
	case "plain":
		r.grade(name, &graded.Writer{Engine: graded.Engine{Plain: true}}, all)
	case "counted":
		r.grade(name, &graded.Engine{Cached: true, Counted: true, Remote: 1}, all)
	case "cluster":
		return r.cluster(all)
	default:
		return fmt.Errorf("there is nothing called %q to grade", name)
	}
	return nil
}

// grade grades a database and prints what comes of it.
func (r *run) grade(name string, db tck.Database, all []tck.Scenario) *tck.Report {
	report := tck.GradeAll(db, all, filepath.Join(r.dir, "graphs"))
	fmt.Printf("== %s\n\n", name)
	for i, p := range report.Problems {
		if i == r.show {
			fmt.Printf("... and %d more (-show)\n\n", len(report.Problems)-r.show)
			break
		}
		fmt.Printf("%s\n\t%s: %s\n\n", p.Scenario, p.Grade.Outcome, p.Grade.Why)
	}
	report.Print(os.Stdout)
	fmt.Println()
	r.figures[name] = report.Figures()
	for _, m := range report.Missed(bars()) {
		r.missed = append(r.missed, name+": "+m)
	}
	return report
}

func (r *run) cluster(all []tck.Scenario) error {
	db, err := startRemote(r.nodes, r.shards)
	if err != nil {
		return err
	}
	report := r.grade("cluster", db, all)
	if err := db.stop(); err != nil {
		return err
	}
	fmt.Printf("%d nodes, %d shards; %d graphs of %d vertices or more lay in %.2f shards on average, "+
		"%d of them in one\n", r.nodes, r.shards, db.graphs, spreadFrom, db.mean(), db.narrow)
	r.figures["spread"] = map[string]any{"graphs": db.graphs, "shards": db.mean(), "narrow": db.narrow}
	if db.graphs > 0 && db.mean() < minSpread {
		r.missed = append(r.missed, fmt.Sprintf("cluster: graphs lie in %.2f shards", db.mean()))
	}
	if r.last != nil {
		r.compare(report)
	}
	return nil
}

// compare names the scenarios that end in another way than on one shard.
func (r *run) compare(report *tck.Report) {
	ends := func(report *tck.Report) []string {
		var out []string
		for _, p := range report.Problems {
			if p.Scenario.Tier != tck.Procedures { // no client can define them
				out = append(out, p.Scenario.String()+": "+p.Grade.Outcome.String())
			}
		}
		return out
	}
	one, many := ends(r.last), ends(report)
	differ := 0
	for _, list := range [][2][]string{{one, many}, {many, one}} {
		for _, end := range list[0] {
			if !slices.Contains(list[1], end) {
				differ++
			}
		}
	}
	r.figures["differ"] = differ
	fmt.Printf("%d scenarios do not end alike on one shard and on many\n", differ)
	if differ > 0 {
		r.missed = append(r.missed, fmt.Sprintf("%d scenarios differ by the number of shards", differ))
	}
}
