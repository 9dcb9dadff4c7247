package tck

import (
	"fmt"
	"io"
	"strings"
)

// Report counts how scenarios ended.
type Report struct {
	folders []string
	byName  map[string]*Counts // folders and, as "tier read", tiers
	// Problems are the scenarios that did not pass, in their order.
	Problems []Problem
}

// Counts is how many scenarios ended in each way.
type Counts [outcomes]int

// Total is the number of scenarios.
func (c *Counts) Total() int {
	n := 0
	for _, k := range c {
		n += k
	}
	return n
}

// Share is the percentage that passed; of nothing it is 0.
func (c *Counts) Share() float64 {
	if c.Total() == 0 {
		return 0
	}
	return 100 * float64(c[Passed]) / float64(c.Total())
}

// Problem is a scenario that did not pass.
type Problem struct {
	Scenario *Scenario
	Grade    Grade
}

// GradeAll runs scenarios one after the other.
func GradeAll(db Database, scenarios []Scenario, graphs string) *Report {
	r := &Report{byName: map[string]*Counts{}}
	for i := range scenarios {
		s := &scenarios[i]
		g := s.Grade(db, graphs)
		if r.byName[s.Folder] == nil {
			r.folders = append(r.folders, s.Folder)
		}
		r.counts(s.Folder)[g.Outcome]++
		r.Tier(s.Tier)[g.Outcome]++
		r.counts("all")[g.Outcome]++
		if g.Outcome != Passed {
			r.Problems = append(r.Problems, Problem{s, g})
		}
	}
	return r
}

func (r *Report) counts(name string) *Counts {
	if r.byName[name] == nil {
		r.byName[name] = &Counts{}
	}
	return r.byName[name]
}

// Tier returns the counts of a tier.
func (r *Report) Tier(t Tier) *Counts { return r.counts("tier " + t.String()) }

// Bars are the least shares, in percent, that must pass.
type Bars map[Tier]float64

// Missed names what falls short: a tier below its bar, and wrong answers in a tier that has a bar.
func (r *Report) Missed(bars Bars) []string {
	missed := []string{}
	for t := range tiers {
		bar, ok := bars[t]
		if !ok {
			continue
		}
		c := r.Tier(t)
		if c.Share() < bar {
			missed = append(missed, fmt.Sprintf("%s %.1f %% < %.1f %%", t, c.Share(), bar))
		}
		if c[Wrong] > 0 {
			missed = append(missed, fmt.Sprintf("%s: %d wrong rows", t, c[Wrong]))
		}
	}
	return missed
}

// Print writes the table.
func (r *Report) Print(w io.Writer) {
	line := func(name string) {
		c := r.counts(name)
		fmt.Fprintf(w, "%-38s %6d %7d %7d %8d %6d %7.1f %%\n", name, c.Total(), c[Passed],
			c[Failed], c[Refused], c[Wrong], c.Share())
	}
	fmt.Fprintf(w, "%-38s %6s %7s %7s %8s %6s\n", "folder", "all", "passed", "failed",
		"refused", "wrong")
	for _, f := range r.folders {
		line(f)
	}
	fmt.Fprintln(w, strings.Repeat("-", 84))
	for t := range tiers {
		line("tier " + t.String())
	}
	line("all")
}

// Figures are the counts of each tier and of all, for programs.
func (r *Report) Figures() map[string]any {
	figures := map[string]any{"all": r.figures("all")}
	for t := range tiers {
		figures[t.String()] = r.figures("tier " + t.String())
	}
	return figures
}

func (r *Report) figures(name string) map[string]int {
	c := r.counts(name)
	return map[string]int{"scenarios": c.Total(), "passed": c[Passed], "failed": c[Failed],
		"refused": c[Refused], "wrong": c[Wrong]}
}
