package embedding

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

const (
	// CheckWait is how long Check waits for a load. It covers the retries of a refused connection.
	CheckWait = 4 * time.Second
	slowLoad  = 20 * time.Second // a load that takes longer is reported as a failure meanwhile
	// A success is reused for reuseFactor times its duration, so that polling stays cheap.
	reuseFactor  = 100
	maxReuse     = 5 * time.Minute
	reuseFailure = time.Second
)

// check is one trial load of a model.
type check struct {
	started  time.Time
	previous string // the error of the check before, which stands until this one ends
	done     chan struct{}

	// Set when done is closed.
	err     string
	expires time.Time
}

func (c *check) ended() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

// Check tests whether a model could be loaded now, as after a restart. It leaves the loaded models
// alone, which may still work when their files are gone.
func (r *Registry) Check(ctx context.Context,
	req *peerv1.CheckModelRequest) *peerv1.CheckModelResponse {
	c := r.startCheck(ctx, cluster.EmbeddingModel{Spec: req.GetSpec(), ID: req.GetId()})
	ctx, cancel := context.WithDeadline(ctx, c.started.Add(CheckWait))
	defer cancel()
	select {
	case <-c.done:
	case <-ctx.Done():
	}
	switch took := time.Since(c.started); {
	case c.ended():
		return &peerv1.CheckModelResponse{Error: c.err}
	case c.previous == "" && took > slowLoad:
		return &peerv1.CheckModelResponse{Error: fmt.Sprint("still loading after ", slowLoad)}
	}
	return &peerv1.CheckModelResponse{Error: c.previous, Pending: true}
}

func (r *Registry) startCheck(ctx context.Context, want cluster.EmbeddingModel) *check {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := &check{started: time.Now(), done: make(chan struct{})}
	if old := r.checks[want]; old != nil {
		if !old.ended() || c.started.Before(old.expires) {
			return old
		}
		c.previous = old.err
	}
	r.checks[want] = c
	go func() {
		defer close(c.done)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), openTimeout)
		defer cancel()
		err := r.tryLoad(ctx, want)
		reuse := min(reuseFactor*time.Since(c.started), maxReuse)
		if err != nil {
			c.err, reuse = safetext.RedactURLs(err.Error()), reuseFailure
		}
		c.expires = time.Now().Add(reuse)
	}()
	return c
}

func (r *Registry) tryLoad(ctx context.Context, want cluster.EmbeddingModel) error {
	opts, err := r.authorize(want.Spec)
	if err != nil {
		return err
	}
	m, err := embed.Open(ctx, want.Spec, opts)
	if err == nil && m.ID() != want.ID {
		return errChanged(want, m)
	}
	return err
}

// Diagnose reports the active models that nodes cannot load. ask returns the Check of every live
// node, by id; nil for one that does not answer.
func Diagnose(e cluster.Embedding,
	ask func(*peerv1.CheckModelRequest) map[string]*peerv1.CheckModelResponse) (
	problems []*adminv1.Problem, warnings []string) {
	for _, m := range e.Active {
		if m.Spec == builtinSpec {
			continue
		}
		answers := ask(&peerv1.CheckModelRequest{Spec: m.Spec, Id: m.ID})
		failed, spec := map[string][]string{}, safetext.RedactURLs(m.Spec)
		var unknown []string
		for _, node := range slices.Sorted(maps.Keys(answers)) {
			if a := answers[node]; a.GetError() != "" {
				failed[a.GetError()] = append(failed[a.GetError()], node)
			} else if a == nil || a.GetPending() {
				unknown = append(unknown, node)
			}
		}
		for _, why := range slices.Sorted(maps.Keys(failed)) {
			problems = append(problems, &adminv1.Problem{
				Text: fmt.Sprintf("%s cannot load embedding model %s: %s", nodeList(failed[why]), spec, why),
				Remedy: "make it available to every node and list it in --embedding-models, or switch " +
					"with `cgctl model set`"})
		}
		if len(unknown) > 0 {
			warnings = append(warnings, fmt.Sprintf("it is not known yet whether %s can load embedding "+
				"model %s", nodeList(unknown), spec))
		}
	}
	return problems, warnings
}

func nodeList(ids []string) string {
	if len(ids) == 1 {
		return "node " + ids[0]
	}
	return "nodes " + strings.Join(ids, ", ")
}
