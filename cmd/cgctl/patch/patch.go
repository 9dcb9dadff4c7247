package patch

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// contextLines surround each change.
const contextLines = 3

// Patch is a rename in one repository.
type Patch struct {
	Diff []byte

	plan  *queryv1.PlanRefactoringResponse
	repo  string
	files map[string]*change // all that contain the name
}

// change is a file before and after a patch.
type change struct {
	before, after string
	sites         []*queryv1.PlanSite
}

// Rename returns the patch for one repository of a plan. It fails if a file that contains the name
// differs from the planned revision. Others lists the checkout's further source files, which must
// not contain it.
func Rename(plan *queryv1.PlanRefactoringResponse, repo string, checkout fs.FS, others []string) (
	*Patch, error) {
	name, texts := plan.GetSymbol().GetName(), map[string]string{}
	for _, f := range plan.GetFiles() {
		if f.GetRepo() != repo {
			continue
		}
		data, err := fs.ReadFile(checkout, f.GetPath())
		if sum := sha256.Sum256(data); err != nil || hex.EncodeToString(sum[:]) != f.GetSha256() {
			return nil, differs(f.GetPath(), repo)
		}
		texts[f.GetPath()] = string(data)
	}
	for _, path := range others {
		if _, known := texts[path]; known {
			continue
		}
		const minifiedLine = 500 // average bytes; ingest does not store such files
		if data, _ := fs.ReadFile(checkout, path); bytes.Contains(data, []byte(name)) &&
			len(data) < minifiedLine*(1+bytes.Count(data, []byte("\n"))) {
			return nil, differs(path, repo)
		}
	}
	edits := map[string][]*queryv1.PlanSite{}
	for _, step := range plan.GetSteps() {
		for _, s := range step.GetSites() {
			if s.GetRepo() == repo {
				edits[s.GetSite().GetPath()] = append(edits[s.GetSite().GetPath()], s)
			}
		}
	}
	p := &Patch{plan: plan, repo: repo, files: map[string]*change{}}
	for path, text := range texts {
		p.files[path] = &change{before: text, after: text}
	}
	var out bytes.Buffer
	for _, path := range slices.Sorted(maps.Keys(edits)) {
		before := slices.Collect(strings.Lines(texts[path]))
		after, ok := replace(before, name, edits[path])
		if !ok {
			return nil, differs(path, repo)
		}
		writeFile(&out, path, before, after)
		p.files[path] = &change{texts[path], strings.Join(after, ""), edits[path]}
	}
	p.Diff = out.Bytes()
	return p, nil
}

func differs(path, repo string) error {
	return graph.Errorf("", graph.KindConflict, "%s differs from the ingested revision of %s", path,
		repo).WithRemedy("run `cgctl ingest` first, or check out that revision")
}

// replace edits a copy of the lines; false if a site does not hold the name.
func replace(lines []string, name string, sites []*queryv1.PlanSite) ([]string, bool) {
	lines = slices.Clone(lines)
	slices.SortFunc(sites, func(a, b *queryv1.PlanSite) int { // so that columns stay valid
		return cmp.Compare(b.GetSite().GetColumn(), a.GetSite().GetColumn())
	})
	for _, s := range sites {
		i, at := int(s.GetSite().GetLine())-1, int(s.GetSite().GetColumn())-1
		if i < 0 || i >= len(lines) || at < 0 || at > len(lines[i]) ||
			!strings.HasPrefix(lines[i][at:], name) {
			return nil, false
		}
		lines[i] = lines[i][:at] + s.GetReplacement() + lines[i][at+len(name):]
	}
	return lines, true
}

// writeFile has no "diff --git" header, so git applies it relative to the current directory.
func writeFile(out *bytes.Buffer, path string, before, after []string) {
	fmt.Fprintf(out, "--- %s\n+++ %s\n", quote("a/"+path), quote("b/"+path))
	write := func(mark byte, line string) {
		out.WriteByte(mark)
		if out.WriteString(line); !strings.HasSuffix(line, "\n") {
			out.WriteString("\n\\ No newline at end of file\n")
		}
	}
	for i := 0; i < len(before); i++ {
		if before[i] == after[i] {
			continue
		}
		first, last := max(i-contextLines, 0), i
		for ; i < len(before) && i <= last+2*contextLines; i++ {
			if before[i] != after[i] {
				last = i
			}
		}
		end := min(last+1+contextLines, len(before))
		fmt.Fprintf(out, "@@ -%d,%d +%[1]d,%[2]d @@\n", first+1, end-first)
		for j := first; j < end; j++ {
			if before[j] == after[j] {
				write(' ', before[j])
			} else {
				write('-', before[j])
				write('+', after[j])
			}
		}
		i = last
	}
}

// quote writes a name as git does.
func quote(name string) string {
	var b strings.Builder
	for _, c := range []byte(name) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}
	if b.Len() == len(name) && !strings.Contains(name, " ") {
		return name
	}
	return `"` + b.String() + `"`
}
