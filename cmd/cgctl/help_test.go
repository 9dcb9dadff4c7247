package main

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph/node/settings"
)

func commandTree(root *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{root}
	for _, sub := range root.Commands() {
		all = append(all, commandTree(sub)...)
	}
	return all
}

func TestEveryCommandHasValidExamples(t *testing.T) {
	for _, cmd := range commandTree(new(app).command()) {
		if !strings.Contains(cmd.Example, cmd.CommandPath()) {
			t.Errorf("%s has no example", cmd.CommandPath())
		}
		for line := range strings.Lines(strings.ReplaceAll(cmd.Example, `"`, "'")) {
			words := split(line)
			if len(words) == 0 || words[0] != "cgctl" {
				continue
			}
			found, args, err := new(app).command().Find(words[1:])
			if err == nil {
				err = found.ParseFlags(args)
			}
			if err == nil {
				err = found.ValidateArgs(found.Flags().Args())
			}
			if err != nil {
				t.Errorf("example %q: %v", line, err)
			}
		}
	}
}

func TestRemediesNameExistingFlags(t *testing.T) {
	remedy := regexp.MustCompile(`Remedy[(:]\s*("(\\.|[^"\\])*"[\s+]*)+`)
	flag := regexp.MustCompile(`--([a-z][a-z-]*)`)
	commands := commandTree(new(app).command())
	exists := func(name string) bool {
		return name == "help" ||
			slices.ContainsFunc(commands, func(c *cobra.Command) bool { return c.Flag(name) != nil }) ||
			slices.ContainsFunc(settings.All, func(s settings.Setting) bool { return s.Key == name })
	}
	tree, checked := os.DirFS("../.."), 0
	err := fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != "." && (path[0] == '.' || path == "bin"):
			return fs.SkipDir
		case entry.IsDir() || !strings.HasSuffix(path, ".go"):
			return nil
		}
		source, err := fs.ReadFile(tree, path)
		for _, text := range remedy.FindAllString(string(source), -1) {
			for _, m := range flag.FindAllStringSubmatch(text, -1) {
				if checked++; !exists(m[1]) {
					t.Errorf("%s: a remedy names %s, which no command has", path, m[0])
				}
			}
		}
		return err
	})
	if err != nil || checked == 0 {
		t.Fatalf("checked %d flags: %v", checked, err)
	}
}
