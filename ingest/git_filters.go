package ingest

import (
	"context"
	"errors"
	"os/exec"
	"strings"
)

// withoutFilters returns the options that turn off every configured filter, which `git status`
// would otherwise run. It returns false if it cannot name them all. The user's own filters are
// included: git-lfs, for one, runs programs that the tree's configuration names.
func (g *git) withoutFilters(ctx context.Context) (options []string, ok bool) {
	out, err := g.run(ctx, "config", "-z", "--name-only", "--get-regexp", `^filter\.`)
	if exit := (*exec.ExitError)(nil); err != nil {
		return nil, errors.As(err, &exit) && exit.ExitCode() == 1 // there are none
	}
	for key := range strings.SplitSeq(strings.TrimSuffix(string(out), "\x00"), "\x00") {
		if strings.Contains(key, "=") { // -c would split the key there
			return nil, false
		}
		options = append(options, "-c", key+"=")
	}
	return options, true
}
