//go:build embedserver

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The queries for the server share no word with the code, so only its model can connect them.
func TestRealModelChange(t *testing.T) {
	url := os.Getenv("CODEGRAPH_TEST_EMBED_URL")
	if url == "" {
		t.Fatal("run this test with make test-embed-server")
	}
	cgctl := invocation{env: map[string]string{"CGCTL_ADDRESS": startRealNode(t)}}
	run := func(want string, args ...string) string {
		t.Helper()
		out, notes, code := cgctl.run(args...)
		if code != 0 || !strings.Contains(out, want) || strings.Contains(notes, "not indexed") {
			t.Fatalf("%q: exit %d, want %q in\n%s%s", args, code, want, out, notes)
		}
		return out
	}
	best := func(want, text string) string {
		t.Helper()
		return run(want, "search", text, "--mode", "semantic", "--limit", "1")
	}
	dir := t.TempDir()
	add := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		run("INGESTED", "ingest", dir, "--name", "home")
	}
	add("a.py", "def walk_dog(leash): pass\ndef bake_bread(oven): pass\ndef sort_list(items): pass\n"+
		"def too_many_tokens():\n    return ["+strings.Repeat("1,", 450)+"]\n")
	builtin := best("sort_list", "order elements")

	run(" 384\n", "model", "set", "openai:all-MiniLM-L6-v2@"+url)
	best("walk_dog", "exercise the puppy")
	best("bake_bread", "cook sourdough")
	if best("sort_list", "order elements") == builtin {
		t.Error("the score is still that of the built-in model")
	}
	add("b.py", "def tune_guitar(fret): pass\n")
	best("tune_guitar", "musical instrument")

	run(" 256\n", "model", "set", "builtin")
	best(builtin, "order elements")
	best("tune_guitar", "tune a guitar")
}
