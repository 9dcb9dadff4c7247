package lint

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestScripts lets bash read every script without running it.
func TestScripts(t *testing.T) {
	scripts, err := filepath.Glob(filepath.Join(root, "scripts", "*.sh"))
	if err != nil || len(scripts) == 0 {
		t.Fatalf("found no script: %v", err)
	}
	for _, s := range append(scripts, filepath.Join(root, ".ci", "run")) {
		if out, err := exec.Command("bash", "-n", s).CombinedOutput(); err != nil {
			t.Errorf("bash -n %s: %v\n%s", s, err, out)
		}
		text := readLines(t, strings.TrimPrefix(filepath.ToSlash(s), "../../"))
		if !slices.Contains(text, "set -euo pipefail") {
			t.Errorf("%s goes on after an error; remedy: set -euo pipefail", s)
		}
	}
}

// TestMakefileTargets wants the targets that documents and people rely on, each with its line
// of help.
func TestMakefileTargets(t *testing.T) {
	target := regexp.MustCompile(`^([a-z-]+):.*## \S`)
	var found []string
	for _, l := range readLines(t, "Makefile") {
		if m := target.FindStringSubmatch(l); m != nil {
			found = append(found, m[1])
		}
	}
	for _, want := range []string{"build", "quickstart", "quickstart-down", "test", "lint",
		"generate", "bench", "size", "notices", "help"} {
		if !slices.Contains(found, want) {
			t.Errorf("the Makefile has no target %s with a help line", want)
		}
	}
}

// TestContinuousIntegration wants every suite in .ci/steps, and none that may fail unseen.
func TestContinuousIntegration(t *testing.T) {
	text := strings.Join(readLines(t, ".ci/steps"), "\n")
	for _, want := range []string{`(?m)^gate .* make test$`, `(?m)^gate .* make size$`,
		`(?m)^gate .* make compat\b`, "make race SHORT", `(?m)^gate .* make chaos-cell\b`,
		"gofmt", " vet ", "buf lint", "generate-check", "lint-new", "make quickstart ", "make tck ",
		"chaos-sim", "chaos-ci", "test-integration", "test-drift", "test-full", "test-simd",
		"test-deploy", "test-install", "e2e-backup", "e2e-gateway", "e2e-rebalance", "e2e-security",
		"e2e-upgrade"} {
		if !regexp.MustCompile(want).MatchString(text) {
			t.Errorf(".ci/steps has no step that matches %s", want)
		}
	}
	if strings.Contains(text+strings.Join(readLines(t, ".ci/run"), "\n"), "|| true") {
		t.Error(".ci has a step that cannot fail")
	}
}

// TestShortRaceTestsExist keeps a renamed test from dropping out of the gate.
func TestShortRaceTestsExist(t *testing.T) {
	steps := strings.Join(readLines(t, ".ci/steps"), "\n")
	names := regexp.MustCompile(`\bTest[A-Z]\w+`).FindAllString(steps, -1)
	if len(names) == 0 {
		t.Fatal(".ci/steps names no test")
	}
	for _, name := range names {
		if !hasTest("node", name, "") {
			t.Errorf(".ci/steps names %s, which is not in package node", name)
		}
	}
}
