package importer

import (
	"slices"
	"strings"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// TestRemaining: what a job brings in, by where the repository is. c1 to c6 are a line; s1 branches
// off from c2 and is merged by c4; x is of another line.
func TestRemaining(t *testing.T) {
	const all = "c1 c2 c3 c4 c5 c6"
	ancestors := map[string]string{"s1": "c4 c5 c6", "c1": all, "c2": "c2 c3 c4 c5 c6",
		"c3": "c3 c4 c5 c6"}
	descends := func(commit, from string) (bool, error) {
		return slices.Contains(strings.Fields(ancestors[from]), commit), nil
	}
	old, now := uint64(7), uint64(9)
	for _, tc := range []struct {
		name     string
		revision string
		job      *adminv1.Job
		line     string
		want     string // "refused"
	}{
		{"a new repository", "", &adminv1.Job{}, "c6", "c6"},
		{"its history", "", &adminv1.Job{}, "c4 c5 c6", "c4 c5 c6"},
		{"no commit is stored", "tree.abc", &adminv1.Job{}, "c6", "c6"},
		{"current already", "c6", &adminv1.Job{BeganAt: &now}, "c6", ""},
		{"current but for changes", "c6-dirty.abc", &adminv1.Job{BeganAt: &now}, "c6", "c6"},
		{"forward", "c3", &adminv1.Job{BeganAt: &now}, "c6", "c6"},
		{"the rest of a history", "c5", &adminv1.Job{BeganAt: &old}, "c4 c5 c6", "c6"},
		{"a history that begins later", "c1", &adminv1.Job{BeganAt: &now}, "c4 c5 c6", "c4 c5 c6"},
		{"from a branch that was merged", "s1", &adminv1.Job{BeganAt: &now}, "c3 c4 c5", "c4 c5"},
		{"back", "c3", &adminv1.Job{BeganAt: &now}, "c1", "refused"},
		{"another line", "x", &adminv1.Job{BeganAt: &now}, "c6", "refused"},
		{"back on purpose", "c3", &adminv1.Job{BeganAt: &now, Rewind: true}, "c1", "c1"},
		{"history afterwards", "c6", &adminv1.Job{BeganAt: &now, Rewind: true}, "c5 c6", "c5 c6"},
		{"that goes on", "c5", &adminv1.Job{BeganAt: &old, Rewind: true}, "c5 c6", "c6"},
		{"that is complete", "c6", &adminv1.Job{BeganAt: &old, Rewind: true}, "c5 c6", ""},
		{"nowhere to go back to", "c6", &adminv1.Job{BeganAt: &now, Rewind: true}, "c6", ""},
		{"another repository", "x", &adminv1.Job{BeganAt: &now, Replace: true}, "c6", "c6"},
		{"the same after all", "c6", &adminv1.Job{BeganAt: &now, Replace: true}, "c6", ""},
	} {
		got, err := remaining(&adminv1.Repository{Name: "r", Revision: tc.revision, Timestamp: now},
			tc.job, strings.Fields(tc.line), descends)
		text := strings.Join(got, " ")
		if graph.IsKind(err, graph.KindConflict) {
			text = "refused"
		}
		if text != tc.want || err != nil && text != "refused" {
			t.Errorf("%s: %q, %v; want %q", tc.name, text, err, tc.want)
		}
	}
}

func TestPlainText(t *testing.T) {
	if got := plainText("fatal: a\r\nb\tc\x1b[31m \xff"); got != "fatal: a b c [31m ?" {
		t.Errorf("got %q", got)
	}
	got := plainText(strings.Repeat("é", 2000))
	if len(got) > 1024 || !strings.HasSuffix(got, "é…") {
		t.Errorf("%d bytes: %q", len(got), got)
	}
}
