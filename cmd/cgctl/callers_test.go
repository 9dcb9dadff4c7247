package main

import (
	"strings"
	"testing"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// TestDirectCallersWithLimit: the server applies --limit before --direct drops dynamic calls.
func TestDirectCallersWithLimit(t *testing.T) {
	cut := func(partial bool) *queryv1.Trailer {
		return trailer(&queryv1.Gap{Cause: queryv1.GapCause_GAP_CAUSE_LIMIT, Partial: partial})
	}
	for _, tc := range []struct {
		name, limit string
		trailer     *queryv1.Trailer
		code        int
		told        bool
	}{
		{"cut by --limit", "2", cut(false), 0, true},
		{"cut by --limit, marked partial", "2", cut(true), 0, true},
		{"cut by another limit", "3", cut(true), 6, false},
		{"not cut", "2", trailer(), 0, false},
	} {
		n := &fakeNode{callers: &queryv1.CallersResponse{Symbol: open, Trailer: tc.trailer,
			Relations: []*queryv1.Relation{{Symbol: run, Edge: call},
				{Symbol: printf, Edge: &queryv1.Edge{Resolution: graph.Dynamic.String()}}}}}
		env := map[string]string{"CGCTL_ADDRESS": serve(t, n, &fakeIngest{})}
		out, stderr, code := invocation{env: env}.run("callers", "DB.Open", "--direct",
			"--limit", tc.limit)
		if code != tc.code || strings.Contains(stderr, "more direct callers") != tc.told ||
			!strings.Contains(stderr, "1 caller,") || strings.Contains(out, "Printf") {
			t.Errorf("%s: exit %d\n%s%s", tc.name, code, out, stderr)
		}
	}
}
