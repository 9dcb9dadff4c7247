package e2e

import (
	"bytes"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"testing"

	"github.com/codegraphdb/codegraph/chaos/check"
	record "github.com/codegraphdb/codegraph/chaos/history"
)

// callersRead is the kind of the reads that ask for callers.
const callersRead = "callers"

// ack is an acknowledged revision.
type ack struct {
	rev       int
	revision  string // as the cluster calls it
	timestamp uint64
}

// history records the ingests and reads of one repository for the checkers of package check.
type history struct {
	tree *tree
	rec  *record.Recorder
	log  bytes.Buffer

	mu         sync.Mutex
	acks       []ack
	lost       int          // attempts without a response; each may have committed a revision
	publishing *record.Call // spans all attempts at the next revision
	reads      int
	mayFail    bool // reads need not succeed, because the test takes all nodes down
}

func newHistory(tr *tree) *history {
	h := &history{tree: tr}
	h.rec = record.NewRecorder(&h.log, record.Head{Cell: tr.repo}, record.Options{})
	return h
}

// acked returns the last acknowledged revision, or -1.
func (h *history) acked() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.acks) - 1
}

func (h *history) begin(rev int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.publishing == nil {
		h.publishing = h.rec.Client().Invoke(record.Request{Kind: check.RevisionPublish,
			Key: h.tree.repo, Value: check.Revision{Rev: rev, Files: h.tree.versions(rev)}})
	}
}

func (h *history) acknowledge(a ack) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if n := len(h.acks); a.rev != n || n > 0 && a.timestamp <= h.acks[n-1].timestamp {
		return fmt.Errorf("acknowledgement %+v does not follow %+v", a, h.acks)
	}
	h.publishing.Done(record.Result{At: record.At{Timestamp: a.timestamp}}, nil)
	h.acks, h.publishing = append(h.acks, a), nil
	return nil
}

// beginRead records the start of a read. All reads of a history belong to one session.
func (h *history) beginRead(kind string, strong bool) *record.Call {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reads++
	q := record.Request{Kind: kind, Key: h.tree.repo, Session: "reader", ReadOnly: true,
		Mode: record.AtLeast}
	if strong {
		q.Mode = record.Strong
	}
	return h.rec.Client().Invoke(q)
}

// versions maps each package of a revision to the version of its marker.
func (tr *tree) versions(rev int) map[string]string {
	out := map[string]string{}
	for i := range tr.packages(rev) {
		out[strconv.Itoa(i)] = markName(rev, i)
	}
	return out
}

// shownVersions is versions for the markers that a read returned. Two markers in one package give a
// version that no revision has.
func shownVersions(marks []string) map[string]string {
	out := map[string]string{}
	for _, name := range marks {
		_, pkg, _ := parseMark(name)
		out[strconv.Itoa(pkg)] += name
	}
	return out
}

// showsLast reports whether the markers are exactly those of the last acknowledged revision.
func (h *history) showsLast(marks []string) bool {
	return maps.Equal(shownVersions(marks), h.tree.versions(h.acked()))
}

// checkHistory ends the recording and checks its reads.
func checkHistory(t *testing.T, h *history) {
	t.Helper()
	if h.reads == 0 {
		t.Fatalf("%s was never read", h.tree.repo)
	}
	must(t, h.rec.Close())
	checkers := []check.Checker{check.Revisions(), check.Availability()}
	if h.mayFail {
		checkers = checkers[:1]
	}
	v := check.Run(checked(record.Read(&h.log))(t), checkers,
		check.Config{Uninterrupted: []string{check.RevisionRead, callersRead}})
	if v.Valid != check.True {
		t.Errorf("%s: %s", h.tree.repo, v.String())
	}
}
