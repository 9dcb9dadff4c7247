package main

import "fmt"

type report struct {
	Tier      string             `json:"tier"`
	Kernels   []kernelTime       `json:"kernels"`
	Bandwidth map[string]float64 `json:"bandwidth_gb_per_second"`
	Sets      []*suite           `json:"sets"`
	Targets   []target           `json:"targets"`
	Missed    []string           `json:"missed"`
}

type target struct {
	Name    string  `json:"name"`
	Ratio   float64 `json:"ratio"`
	Want    float64 `json:"want"`
	Verdict string  `json:"verdict"`
}

// judgeSpeed records a ratio of timings. Within 10% of the target it is a tie.
func (r *report) judgeSpeed(name string, ratio, want float64) {
	verdict := "missed"
	if ratio >= 1.1*want {
		verdict = "met"
	} else if ratio >= 0.9*want {
		verdict = "tie"
	}
	r.record(target{name, ratio, want, verdict})
}

func (r *report) record(t target) {
	if r.Targets = append(r.Targets, t); t.Verdict == "missed" {
		r.Missed = append(r.Missed, t.Name)
	}
}

func (r *report) addSuite(s *suite) {
	r.Sets = append(r.Sets, s)
	s.print()
	own := s.best(codegraph)
	qps, reached := own.qpsAt(s.Recall)
	if !reached {
		r.Missed = append(r.Missed, fmt.Sprintf("%s: recall %.2f", s.Name, s.Recall))
		return
	}
	for _, system := range []string{hnswlib, faiss} {
		if want, ok := s.speedups[system]; ok {
			name := s.Name + ": throughput vs " + system
			peerQPS, reached := s.best(system).qpsAt(s.Recall)
			if !reached {
				name += " (lower bound)"
			}
			r.judgeSpeed(name, qps/peerQPS, want)
		}
	}
	ratio := float64(own.Bytes) / float64(s.best(hnswlib).Bytes)
	size := target{s.Name + ": bytes vs hnswlib", ratio, 0.4, "met"}
	if size.Ratio > size.Want {
		size.Verdict = "missed"
	}
	r.record(size)
}

func (s *suite) title() string {
	return fmt.Sprintf("%s: %d vectors, %d queries, one search thread", s.Name, s.rows, queryCount)
}

func (s *suite) print() {
	fmt.Printf("\n%s\n%-40s %12s %12s %12s %12s\n", s.title(), "index",
		fmt.Sprintf("QPS at %.2f", s.Recall), "last recall", "bytes/row", "build CPU s")
	for _, c := range s.Curves {
		cell := "not reached"
		if qps, reached := c.qpsAt(s.Recall); reached {
			cell = fmt.Sprintf("%.0f", qps)
		}
		fmt.Printf("%-40s %12s %12.4f %12d %12.1f\n", c.System+" "+c.Index, cell,
			c.Points[len(c.Points)-1].Recall, c.Bytes/int64(s.rows), c.BuildSeconds)
	}
}

func (r *report) printTargets() {
	fmt.Printf("\n%-62s %8s %8s\n", "target", "ratio", "want")
	for _, t := range r.Targets {
		fmt.Printf("%-62s %8.2f %8.2f  %s\n", t.Name, t.Ratio, t.Want, t.Verdict)
	}
}
