package tools

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

const (
	defaultBudget = 8000
	minBudget     = 1000
	maxBudget     = 100_000
	// maxRows limits a list across all its pages; a longer one is reported as truncated.
	maxRows = 5000
)

// paging is the arguments that all tools share.
type paging struct {
	MaxBytes int    `json:"max_bytes,omitempty" jsonschema:"size of a page, default 8000"`
	Cursor   string `json:"cursor,omitempty" jsonschema:"from the previous page"`
}

func (p paging) page() paging { return p }

// result collects the whole text of a tool call.
type result struct {
	client  *codegraph.Client
	warning string

	budget   int
	offset   int    // of the requested page in text
	at       uint64 // the snapshot; zero until the first read
	checksum uint32 // of the arguments, which a cursor is bound to

	text      strings.Builder
	revisions []*queryv1.RevisionRef
	repos     []string // that the text mentions
	gaps      []string
}

func invalid(format string, args ...any) *graph.Error {
	return graph.Errorf("", graph.KindInvalid, format, args...)
}

// newResult returns a result even with an error, for its budget.
func newResult(tool string, in input) (*result, error) {
	p := in.page()
	r := &result{budget: min(max(cmp.Or(p.MaxBytes, defaultBudget), minBudget), maxBudget)}
	var arguments map[string]any
	encoded, _ := json.Marshal(in) // it was decoded from JSON
	_ = json.Unmarshal(encoded, &arguments)
	delete(arguments, "cursor")
	r.checksum = crc32.ChecksumIEEE(fmt.Append(nil, tool, arguments))
	if p.Cursor == "" {
		return r, nil
	}
	var checksum uint32
	_, err := fmt.Sscanf(p.Cursor, "%x-%x-%x", &r.at, &r.offset, &checksum)
	if err != nil || checksum != r.checksum || r.offset < 0 {
		return r, invalid("the cursor does not belong to this call").
			WithRemedy("repeat all arguments of the first page, or leave the cursor out")
	}
	return r, nil
}

// options are those of the next read, which sees the snapshot of the first.
func (r *result) options(rows int) *queryv1.ReadOptions {
	return &queryv1.ReadOptions{AsOf: r.at, MaxRows: uint32(rows), AllowPartial: true, Tag: "mcp",
		InvolvedRevisionsOnly: true}
}

// observe records the snapshot of a read and its gaps; part names the read if there are several.
func (r *result) observe(part string, t *queryv1.Trailer) {
	r.at = cmp.Or(r.at, t.GetTimestamp())
	r.revisions = append(r.revisions, t.GetRevisions()...)
	for _, g := range t.GetGaps() {
		text := render.Gap(g)
		if !slices.ContainsFunc(r.gaps, func(old string) bool { return strings.HasSuffix(old, text) }) {
			r.gaps = append(r.gaps, strings.TrimPrefix(part+": "+text, ": "))
		}
	}
}

// line adds one line, whatever the arguments contain.
func (r *result) line(format string, args ...any) {
	r.text.WriteString(safetext.Line(fmt.Sprintf(format, args...)) + "\n")
}

// numbered adds a line of source. Its number keeps it from being mistaken for our own text.
func (r *result) numbered(number int, text string) {
	fmt.Fprintf(&r.text, "%d|%s\n", number, text)
}

// symbol describes a symbol, and names its repository if that is not the result's first.
func (r *result) symbol(s *queryv1.Symbol) string {
	repo := s.GetRepo()
	if repo != "" && !slices.Contains(r.repos, repo) {
		r.repos = append(r.repos, repo)
	}
	if repo == "" || repo == r.repos[0] {
		return describe(s)
	}
	return describe(s) + " in " + repo
}

// describe leaves out the directories of a qualified name, which the location repeats.
func describe(s *queryv1.Symbol) string {
	name, kind := render.Name(s), strings.ToLower(strings.TrimSuffix(s.GetKind(), "Symbol"))
	if s.GetPath() == "" {
		return safetext.Line(kind + " " + name)
	}
	if s.GetKind() == "File" {
		return safetext.Line("file " + s.GetPath())
	}
	if s.GetKind() != "Endpoint" {
		name = name[strings.LastIndexByte(name, '/')+1:]
	}
	return safetext.Line(kind + " " + name + " " + render.Location(s))
}

// page returns the requested part of the text, with the footer.
func (r *result) page() (string, error) {
	const cursorRoom = 90
	text, footer := r.text.String(), r.footer()
	if r.offset > len(text) {
		return "", invalid("the cursor is past the end of the result")
	}
	rest, room := text[r.offset:], r.budget-len(footer)
	if len(rest) <= room {
		return rest + footer, nil
	}
	shown := prefix(rest, room-cursorRoom)
	if end := strings.LastIndexByte(shown, '\n'); end >= 0 {
		shown = shown[:end+1]
	}
	return fmt.Sprintf("%s\n-- %d more bytes: repeat the call with cursor \"%x-%x-%x\"\n%s",
		strings.TrimSuffix(shown, "\n"), len(rest)-len(shown), r.at, r.offset+len(shown), r.checksum,
		footer), nil
}

// footer takes at most a third of a page.
func (r *result) footer() string {
	const shownRepos, shownRevision = 3, 12
	var lines, read []string
	if r.warning != "" {
		lines = append(lines, "warning: "+r.warning)
	}
	for _, repo := range r.repos[:min(len(r.repos), shownRepos)] {
		if i := slices.IndexFunc(r.revisions,
			func(ref *queryv1.RevisionRef) bool { return ref.GetRepo() == repo }); i >= 0 {
			revision := r.revisions[i].GetRevision()
			if repo += "@" + prefix(revision, shownRevision); strings.Contains(revision, "-dirty") {
				repo += " with uncommitted changes"
			}
		}
		read = append(read, repo)
	}
	state := "complete"
	if len(r.gaps) > 0 {
		state = "incomplete"
	}
	lines = append(lines, strings.Join(append([]string{state}, read...), "; "))
	for _, gap := range r.gaps {
		lines = append(lines, "may lack: "+gap)
	}
	for i, l := range lines {
		lines[i] = "-- " + safetext.Line(l)
	}
	return clip(strings.Join(lines, "\n"), r.budget/3)
}

// prefix returns at most n bytes of s, in whole characters.
func prefix(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}

func clip(s string, n int) string {
	if len(s) <= n {
		return s
	}
	return prefix(s, n-len("...")) + "..."
}
