package shardsearch

import (
	"path"
	"strings"
)

// CheckPath reports a malformed path pattern.
func CheckPath(pattern string) error {
	for part := range strings.SplitSeq(pattern, "/") {
		if _, err := path.Match(part, ""); err != nil {
			return err
		}
	}
	return nil
}

// MatchPath reports whether a pattern names a file or one of its directories. Elements are globs
// or literal names, and ** stands for any number of them. A glob without a slash matches at any
// depth.
func MatchPath(pattern, file string) bool {
	if !strings.Contains(pattern, "/") && strings.ContainsAny(pattern, "*?") {
		pattern = "**/" + pattern
	}
	if pattern = path.Clean("/" + pattern)[1:]; pattern == "" {
		return true
	}
	want, have := strings.Split(pattern, "/"), strings.Split(file, "/")
	// Only the last ** needs backtracking, which keeps the cost quadratic.
	retryWant, retryHave := -1, 0
	for w, h := 0, 0; w < len(want); {
		switch {
		case want[w] == "**":
			w++
			retryWant, retryHave = w, h
		case h < len(have) && matchElement(want[w], have[h]):
			w, h = w+1, h+1
		case retryWant >= 0 && retryHave < len(have):
			retryHave++
			w, h = retryWant, retryHave
		default:
			return false
		}
	}
	return true
}

func matchElement(pattern, name string) bool {
	ok, _ := path.Match(pattern, name) // CheckPath has reported errors
	return ok || pattern == name
}
