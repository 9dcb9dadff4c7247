package render

import (
	"regexp"
	"strings"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

var longHash = regexp.MustCompile(`[0-9a-f]{13,}`)

// ShortRevision abbreviates each hash in a revision's name to 12 digits.
func ShortRevision(rev string) string {
	return longHash.ReplaceAllStringFunc(rev, func(h string) string { return h[:12] })
}

// JobState returns the name of a state, such as "queued".
func JobState(s adminv1.JobState) string {
	return strings.ToLower(strings.TrimPrefix(s.String(), "JOB_STATE_"))
}
