package main

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/report"
	"github.com/codegraphdb/codegraph/internal/render"
)

type trailedMessage interface {
	proto.Message
	GetTrailer() *queryv1.Trailer
}

// printResult prints a response with one list, and its trailer.
func (a *app) printResult(m trailedMessage, t *table, count int, noun string) error {
	if err := a.print(m, func() *table { return t }); err != nil {
		return err
	}
	return a.listsTrailer(count, noun, m.GetTrailer())
}

// listsTrailer is trailer for responses whose gaps say themselves whether --limit caused them.
func (a *app) listsTrailer(count int, noun string, t *queryv1.Trailer) error {
	return a.filteredTrailer(count, 0, noun, t)
}

func cellsOf(values ...any) []string {
	return texts(values, func(v any) string { return fmt.Sprint(v) })
}

// printSections prints a response as titled tables, leaving out the empty ones.
func (a *app) printSections(m proto.Message, sections ...report.Section) error {
	if a.flags.output != formatTable {
		return a.printValue(render.Message{Proto: m})
	}
	var parts []string
	for _, s := range sections {
		if len(s.Rows) == 0 {
			continue
		}
		t := newTable(texts(s.Headers, strings.ToUpper)...)
		for _, row := range s.Rows {
			t.rows = append(t.rows, texts(row, oneLine))
		}
		parts = append(parts, fmt.Sprintf("%s (%d)\n%s", s.Title, len(s.Rows),
			t.text(!a.flags.noHeaders)))
	}
	_, err := fmt.Fprint(a.out, strings.Join(parts, "\n"))
	return err
}

// truncated reports whether a list of a response was cut, whatever the reason.
func truncated(t *queryv1.Trailer) bool {
	return slices.ContainsFunc(t.GetGaps(), func(g *queryv1.Gap) bool {
		return g.GetCause() == queryv1.GapCause_GAP_CAUSE_LIMIT
	})
}
