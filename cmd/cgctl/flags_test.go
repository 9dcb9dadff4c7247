package main

import (
	"slices"
	"strings"
	"testing"
)

func TestCanonicalKinds(t *testing.T) {
	got := canonicalKinds([]string{"function", " METHOD", "enum-member", "callable", "other"})
	want := []string{"Function", "Method", "EnumMember", "Callable", "other"}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestMiBFlag(t *testing.T) {
	for text, want := range map[string]mibFlag{"512": 512, "1e3": 1000, "2Gi": 2048, "1k": 1} {
		var got mibFlag
		if err := got.Set(text); err != nil || got != want {
			t.Errorf("Set(%q) = %d, %v; want %d", text, got, err, want)
		}
	}
}

func TestLimitFlags(t *testing.T) {
	n := &fakeNode{}
	env := map[string]string{"CGCTL_ADDRESS": serve(t, n, &fakeIngest{})}
	_, stderr, code := invocation{env: env}.run("query", "RETURN 1", "--max-edges", "7",
		"--max-memory", "1.5Gi", "--timeout", "1d")
	if code != 0 || n.options.GetMaxEdges() != 7 || n.options.GetMaxMemory() != 3<<29 {
		t.Errorf("exit %d, options %v: %s", code, n.options, stderr)
	}
}

func TestQueryScript(t *testing.T) {
	env := map[string]string{"CGCTL_ADDRESS": serve(t, &fakeNode{}, &fakeIngest{})}
	script := "RETURN ';'; // a comment;\r\nRETURN 2;\r\n"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(script, ""), "\x00") + "\x00"
	for _, command := range []string{"query", "shell"} {
		stdout, stderr, code := invocation{env: env, stdin: utf16}.run(command, "-o", "json")
		if n := strings.Count(stdout, `"columns"`); code != 0 || n != 2 {
			t.Errorf("%s: exit %d with %d results, want 2: %s", command, code, n, stderr)
		}
	}
}
