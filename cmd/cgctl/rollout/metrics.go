package rollout

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// counts are requests and how many of them failed.
type counts struct{ total, failed float64 }

func (c counts) minus(o counts) counts { return counts{c.total - o.total, c.failed - o.failed} }

// check fails if the error rate is above a limit and rests on enough failures.
func (c counts) check(what string, limit, minFailures float64) error {
	if c.failed >= minFailures && c.failed > limit*c.total {
		return fmt.Errorf("%.0f of %.0f %s failed, more than %g%%", c.failed, c.total, what, 100*limit)
	}
	return nil
}

// sample is what a rollout needs from a node's metrics.
type sample struct {
	counts
	ready   bool
	started float64
}

// serverFault matches the outcomes that are not the client's mistake. An outcome is an error kind
// or a gRPC code.
var serverFault = regexp.MustCompile(`(?i)outcome="(internal|corrupt|other|unavailable|` +
	`deadline|deadlineexceeded|dataloss|unknown|unknown_outcome)"`)

// parseSample reads the Prometheus text format, as far as nodes use it for these metrics.
func parseSample(page string) (sample, error) {
	var s sample
	complete := false
	for line := range strings.Lines(page) {
		at := strings.LastIndexByte(line, ' ')
		value, err := strconv.ParseFloat(strings.TrimSpace(line[at+1:]), 64)
		if at < 0 || err != nil || !(value >= 0) {
			continue
		}
		switch series := line[:at]; {
		case series == "codegraph_node_ready":
			s.ready, complete = value == 1, true
		case series == "process_start_time_seconds":
			s.started = value
		case strings.HasPrefix(series, "codegraph_request_seconds_count{"):
			s.total += value
			if serverFault.MatchString(series) {
				s.failed += value
			}
		}
	}
	if !complete {
		return sample{}, errors.New("the metrics lack codegraph_node_ready")
	}
	return s, nil
}

// sample fails unless the node responds and is ready.
func (r *Rollout) sample(ctx context.Context, in Instance) (sample, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	page, err := r.Driver.Metrics(ctx, in)
	if err != nil {
		return sample{}, fmt.Errorf("cannot read its metrics: %w", err)
	}
	s, err := parseSample(string(page))
	if err == nil && !s.ready {
		err = errors.New("it is not ready")
	}
	return s, err
}
