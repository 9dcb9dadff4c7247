package moment

import (
	"testing"
	"time"
)

func TestParseTimes(t *testing.T) {
	for text, want := range map[string]string{
		"2026-12-25":             "2026-12-25T00:00:00Z",
		"2026-12-25 09:30":       "2026-12-25T09:30:00Z",
		"2026-12-25T09:30:15":    "2026-12-25T09:30:15Z",
		"2026-12-25T09:30+02:00": "2026-12-25T07:30:00Z",
		"1970-01-01":             "1970-01-01T00:00:00Z",
		"1900-01-01":             "1970-01-01T00:00:00Z",
	} {
		at := Parse(text).At
		if got := time.UnixMilli(at.UnixMilli()).UTC().Format(time.RFC3339); at == 0 || got != want {
			t.Errorf("Parse(%q) = %s (%d), want %s", text, got, at, want)
		}
	}
	if Parse("9999-01-01").At < Parse("4000-01-01").At {
		t.Error("a distant date wrapped around")
	}
	if got := Parse("app@2026-12-25"); got != (Moment{Repo: "app", Commit: "2026-12-25"}) {
		t.Errorf("a revision named like a date parsed as %+v", got)
	}
}
