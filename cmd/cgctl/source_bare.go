package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/codegraphdb/codegraph/ingest"
)

// bareRepository returns the absolute path of a git directory, and the name that a clone with a
// work tree would have. The path is empty for any other directory.
func bareRepository(ctx context.Context, dir string) (path, name string) {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	if has(".git") || !has("HEAD") || !has("objects") || !has("refs") {
		return "", ""
	}
	path, err := filepath.Abs(dir)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return "", ""
	}
	remote, _ := exec.CommandContext(ctx, "git", "config", "--file", filepath.Join(path, "config"),
		"--get", "remote.origin.url").Output() // it may have none
	if name = ingest.RemoteName(strings.TrimSpace(string(remote))); len(remote) == 0 || name == "" {
		name = filepath.Base(strings.TrimSuffix(path, ".git"))
	}
	return path, name
}
