package manual

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// step is one shell command of a page.
type step struct {
	page    string
	command string
	want    string // pattern for the output; empty accepts any
}

var fencedBlock = regexp.MustCompile("(?ms)^```([^\n]*)\n(.*?)^```$")

func parsePage(page, text string) (steps []step) {
	for _, block := range fencedBlock.FindAllStringSubmatch(text, -1) {
		info, body := block[1], block[2]
		stdin := fmt.Sprintf(" <<'END_OF_BLOCK'\n%sEND_OF_BLOCK", body)
		switch _, file, isFile := strings.Cut(info, " file="); {
		case isFile:
			steps = append(steps, step{page, "cat >" + file + stdin, ""})
		case info == "cypher":
			steps = append(steps, step{page, "cgctl query -o yaml" + stdin,
				"... rows: - ... warnings: [] ..."})
		case info == "console":
			for _, example := range strings.Split("\n"+body, "\n$ ")[1:] {
				command, want, _ := strings.Cut(example, "\n")
				for strings.HasSuffix(command, `\`) || strings.HasSuffix(command, "|") {
					next, rest, _ := strings.Cut(want, "\n")
					command, want = command+"\n"+next, rest
				}
				steps = append(steps, step{page, command, want})
			}
		}
	}
	return steps
}

// accepts compares output with the expected pattern, ignoring the amount of white space.
func (s step) accepts(output string) bool {
	collapse := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	pattern := strings.ReplaceAll(regexp.QuoteMeta(collapse(s.want)), `\.\.\.`, ".*")
	pattern = strings.ReplaceAll(pattern, " .* ", "( .*)? ") // "a ... b" also matches "a b"
	return pattern == "" || regexp.MustCompile("^"+pattern+"$").MatchString(collapse(output))
}

func TestParsePage(t *testing.T) {
	got := parsePage("p", "```sh\n$ no\n```\ntext\n```console\n$ a |\n  b\n$ c\n1 row, ...\n```\n")
	want := []step{{"p", "a |\n  b", ""}, {"p", "c", "1 row, ...\n"}}
	if !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	for output, want := range map[string]bool{"1  row, 3 ms\n": true, "11 row, x": false, "": false} {
		if got[1].accepts(output) != want {
			t.Errorf("accepts(%q) = %v", output, !want)
		}
	}
}
