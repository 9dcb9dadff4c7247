//go:build compat

package compat

import (
	"maps"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	commandLine = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*) +\S`)
	flagLine    = regexp.MustCompile(`(?m)^ {2,6}(?:(-\w), )?(--[a-z0-9-]+)`)
	aliasLine   = regexp.MustCompile(`(?m)^Aliases:\n  (.*)`)

	metricType   = regexp.MustCompile(`(?m)^# TYPE (\w+) (\w+)$`)
	metricSample = regexp.MustCompile(`(?m)^(\w+?)(?:_bucket|_sum|_count)?\{(.*)\} `)
	metricLabel  = regexp.MustCompile(`(\w+)="(?:[^"\\]|\\.)*"`)
	metricRow    = regexp.MustCompile("(?m)^\\| `(\\w+)` \\| (\\w+) \\| (.*?) \\|")
)

// names is a set of things that users refer to, such as "cgctl query --limit".
type names map[string]bool

func (released names) wantIn(t *testing.T, r release, got names) {
	t.Helper()
	if len(released) < 50 {
		t.Fatalf("%s has only %v", r, released)
	}
	for _, name := range slices.Sorted(maps.Keys(released)) {
		if !got[name] {
			t.Errorf("this tree lacks %q of %s", name, r)
		}
	}
}

// addCommands adds a command with its aliases, flags and subcommands, from their help. The flags of
// `codegraphd start` are the settings.
func (n names) addCommands(t *testing.T, r release, path ...string) {
	out, err := exec.CommandContext(t.Context(), r.path("bin", path[0]),
		slices.Concat(path[1:], []string{"--help"})...).CombinedOutput()
	_, help, ok := strings.Cut(string(out), "Usage:")
	if err != nil || !ok {
		t.Fatalf("%s: %q --help: %v\n%s", r, path, err, out)
	}
	name := strings.Join(path, " ")
	n[name] = true
	if m := aliasLine.FindStringSubmatch(help); m != nil {
		for alias := range strings.SplitSeq(m[1], ", ") {
			n[name+", alias "+alias] = true
		}
	}
	for _, m := range flagLine.FindAllStringSubmatch(help, -1) {
		n[name+" "+m[2]] = true
		if m[1] != "" {
			n[name+" "+m[2]+" "+m[1]] = true
		}
	}
	for section := range strings.SplitSeq(help, "\n\n") {
		if strings.HasPrefix(section, "Examples:") || strings.HasPrefix(section, "\n") {
			continue
		}
		for _, m := range commandLine.FindAllStringSubmatch(section, -1) {
			if m[1] != "help" && m[1] != "completion" {
				n.addCommands(t, r, append(slices.Clone(path), m[1])...)
			}
		}
	}
}

func TestCommandsFlagsAndSettings(t *testing.T) {
	t.Parallel()
	commands := func(r release) names {
		r.mustExist(t)
		n := names{}
		n.addCommands(t, r, "cgctl")
		n.addCommands(t, r, "codegraphd")
		if !n["codegraphd start --data-dir"] || !n["cgctl shard replica add"] {
			t.Fatalf("the help of %s was not understood: %v", r, n)
		}
		return n
	}
	got := commands(current)
	for _, r := range []release{first, previous} {
		commands(r).wantIn(t, r, got)
	}
}

// metrics returns the names, types and labels of the node's metrics. A metric with labels appears
// only once it has a value, so those in the generated reference of the node's release count too.
func (c *cluster) metrics() names {
	n := names{}
	_, page := c.fetch(http.MethodGet, c.OpsAddress(0)+"/metrics", "")
	for _, m := range metricType.FindAllStringSubmatch(string(page), -1) {
		n[m[2]+" "+m[1]] = true
	}
	for _, m := range metricSample.FindAllStringSubmatch(string(page), -1) {
		for _, label := range metricLabel.FindAllStringSubmatch(m[2], -1) {
			if label[1] != "le" {
				n["label "+label[1]+" of "+m[1]] = true
			}
		}
	}
	if c.releases[0] == first { // it has no reference
		return n
	}
	page, err := os.ReadFile(c.releases[0].path("docs", "reference", "metrics.md"))
	c.must(err)
	for _, m := range metricRow.FindAllStringSubmatch(string(page), -1) {
		n[m[2]+" "+m[1]] = true
		for label := range strings.FieldsSeq(strings.ReplaceAll(m[3], ",", " ")) {
			n["label "+label+" of "+m[1]] = true
		}
	}
	return n
}
