package moment

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// Moment names a state of the graph: a timestamp, or an ingested revision. The zero Moment is now.
type Moment struct {
	At           graph.Timestamp
	Repo, Commit string // no repository stands for the only one that has the commit
}

// shortTimestamp is how many digits a timestamp has at least; a number with fewer may be a commit.
const shortTimestamp = 16

var timeLayouts = []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05",
	"2006-01-02T15:04", time.DateOnly}

// Parse tells a timestamp and a time, as 2026-01-02T15:04:05Z, from a revision, which is
// written [REPO@]COMMIT. A time without a zone is UTC, and a date alone is its first instant.
func Parse(text string) Moment {
	if n, err := strconv.ParseUint(text, 10, 64); err == nil && len(text) >= shortTimestamp {
		return Moment{At: graph.Timestamp(n)}
	}
	for _, layout := range timeLayouts {
		if t, err := time.Parse(layout, strings.Replace(text, " ", "T", 1)); err == nil {
			// Clamp, so that a distant time neither wraps around nor becomes zero, which means now.
			latest := graph.Timestamp(math.MaxUint64).UnixMilli()
			return Moment{At: graph.TimestampAt(min(max(t.UnixMilli(), 1), latest))}
		}
	}
	if i := strings.LastIndexByte(text, '@'); i >= 0 {
		return Moment{Repo: text[:i], Commit: text[i+1:]}
	}
	return Moment{Commit: text}
}
