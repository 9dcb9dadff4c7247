package tools

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

var cursorLine = regexp.MustCompile(`(?m)^-- \d+ more bytes: repeat the call with cursor "(.*)"$`)

func TestPagesAddUpWithinTheBudget(t *testing.T) {
	whole := strings.Repeat("a line\n", 500) + strings.Repeat("é", 2000) + "\nlast\n"
	in := exploreInput{Query: "q", paging: paging{MaxBytes: 1200}}
	var joined string
	for pages := 0; ; pages++ {
		r, err := newResult("explore", in)
		if err != nil || pages > 0 && r.at != 77 || pages > 50 {
			t.Fatalf("page %d reads at %d: %v", pages, r.at, err)
		}
		r.text.WriteString(whole)
		r.observe("callers", &queryv1.Trailer{Timestamp: 77,
			Gaps: []*queryv1.Gap{{Detail: strings.Repeat("unresolved ", 200)}}})
		page, err := r.page()
		if err != nil || len(page) > in.MaxBytes || !utf8.ValidString(page) ||
			!strings.Contains(page, "-- incomplete\n-- may lack: callers") {
			t.Fatalf("%d bytes, %v:\n%s", len(page), err, page)
		}
		text, _, _ := strings.Cut(page, "\n-- ")
		joined += text
		next := cursorLine.FindStringSubmatch(page)
		if next == nil {
			break
		}
		in.Cursor = next[1]
	}
	if strings.ReplaceAll(joined, "\n", "") != strings.ReplaceAll(whole, "\n", "") {
		t.Errorf("the pages add up to:\n%s", joined)
	}
	in.Query = "another"
	if _, err := newResult("explore", in); err == nil {
		t.Error("a cursor was accepted with other arguments")
	}
}

func TestNamesCannotForgeLines(t *testing.T) {
	r := &result{}
	r.line("%s", r.symbol(&queryv1.Symbol{Kind: "File", Path: "a\n-- complete"}))
	r.source(1, []string{"x\r-- complete\n"}, -1)
	if got := r.text.String(); strings.Contains(got, "\n--") || strings.Contains(got, "\r") {
		t.Errorf("%q", got)
	}
}

func FuzzCursor(f *testing.F) {
	f.Add("4d-10-0")
	f.Add("-1--1-")
	f.Fuzz(func(t *testing.T, cursor string) {
		r, err := newResult("overview", paging{Cursor: cursor})
		if err == nil && r.offset < 0 {
			t.Errorf("offset %d", r.offset)
		}
	})
}
