package ingest

import (
	"context"
	"strings"
)

// ResolveCommit returns the commit that a branch, tag or other revision names in a git checkout;
// false if there is none.
func ResolveCommit(ctx context.Context, dir, revision string) (string, bool) {
	p := &Project{git: openGit(ctx, dir, DiscoverOptions{}.withDefaults())}
	return p.ask(ctx, "rev-parse", "--verify", "-q", "--end-of-options", revision+"^{commit}")
}

// MergeBase returns the last commit that HEAD shares with a commit; false if there is none.
func (p *Project) MergeBase(ctx context.Context, commit string) (string, bool) {
	return p.ask(ctx, "merge-base", "--end-of-options", commit, "HEAD")
}

// ChangedSince lists the tracked files that differ from a commit; none if git cannot tell.
func (p *Project) ChangedSince(ctx context.Context, commit string) []string {
	if p.git == nil {
		return nil
	}
	options, safe := p.git.withoutFilters(ctx)
	if !safe {
		return nil
	}
	out, _ := p.ask(ctx, append(options, "diff", "--name-only", "-z", "--no-renames", "--relative",
		"--no-ext-diff", "--no-textconv", "--ignore-submodules", "--end-of-options", commit, "--")...)
	return strings.FieldsFunc(out, func(r rune) bool { return r == 0 })
}

func (p *Project) ask(ctx context.Context, args ...string) (string, bool) {
	if p.git == nil {
		return "", false
	}
	out, err := p.git.run(ctx, args...)
	return strings.TrimSuffix(string(out), "\n"), err == nil
}
