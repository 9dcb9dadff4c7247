package report

import (
	"cmp"
	"fmt"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

// maxRows keeps a report within the size of a pull request comment.
const maxRows = 40

// Location returns path:line, or less if less is known.
func Location(s interface {
	GetPath() string
	GetLine() uint32
}) string {
	if s.GetLine() == 0 {
		return s.GetPath()
	}
	return fmt.Sprintf("%s:%d", s.GetPath(), s.GetLine())
}

// Word returns the value of an enum in lower case, without the enum's two-word name.
func Word(value fmt.Stringer) string {
	parts := strings.Split(strings.ToLower(value.String()), "_")
	return strings.Join(parts[min(2, len(parts)-1):], " ")
}

// Name returns a symbol's qualified name, or a file's path.
func Name(s *queryv1.Symbol) string {
	if s.GetKind() == "File" {
		return s.GetPath()
	}
	return cmp.Or(s.GetQualifiedName(), s.GetName())
}

// Describe returns a violation's message with its exception.
func Describe(v *queryv1.Violation) string {
	if e := v.GetException(); e != nil {
		return fmt.Sprintf("%s (excepted until %s: %s)", v.GetMessage(), e.GetExpires(), e.GetReason())
	}
	return v.GetMessage()
}

// escape keeps text from becoming markup, a link or a mention.
var escape = strings.NewReplacer(`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`,
	"|", `\|`, "~", `\~`, "$", `\$`, "<", "&lt;", ">", "&gt;", "&", "&amp;", "@", "@&#8203;",
	"#", "#&#8203;", "://", ":&#8203;//")

type markdown struct{ strings.Builder }

func (m *markdown) table(title string, rows [][]string, headers ...string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(&m.Builder, "\n### %s (%d)\n\n| %s |\n|%s\n", title, len(rows),
		strings.Join(headers, " | "), strings.Repeat("---|", len(headers)))
	for _, row := range rows[:min(len(rows), maxRows)] {
		for _, cell := range row {
			fmt.Fprintf(&m.Builder, "| %s ", escape.Replace(safetext.Line(safetext.Clip(cell, 500))))
		}
		m.WriteString("|\n")
	}
	if len(rows) > maxRows {
		fmt.Fprintf(&m.Builder, "\n%d more are not shown.\n", len(rows)-maxRows)
	}
}

// Section is one table of a check.
type Section struct {
	Title   string
	Headers []string
	Rows    [][]string
}

// Sections lays out a check as tables.
func Sections(c *queryv1.CheckChangeResponse) []Section {
	var rules, violations [][]string
	for _, r := range c.GetRules() {
		rules = append(rules, []string{r.GetId(), Word(r.GetStatus()), r.GetError()})
		for _, v := range r.GetViolations() {
			violations = append(violations, []string{r.GetId(), Location(v.GetSite()), Describe(v)})
		}
	}
	return []Section{{"Rules", []string{"Rule", "Status", "Error"}, rules},
		{"Violations", []string{"Rule", "Location", "Message"}, violations},
		Breaking(c.GetBreaking()), Changes(c.GetSymbols()),
		Affected("Affected symbols", c.GetAffected()), Affected("Tests to run", c.GetTests())}
}

// Breaking lays out breaking changes, with a row for each user.
func Breaking(list []*queryv1.BreakingChange) Section {
	s := Section{"Breaking changes", []string{"Symbol", "Location", "Reason", "Used at"}, nil}
	for _, b := range list {
		var users []string
		for _, u := range b.GetUsers() {
			text := Location(u.GetSite()) + " in " + u.GetSymbol().GetRepo()
			if !u.GetCertain() {
				text += " (possibly)"
			}
			users = append(users, text)
		}
		if more := int(b.GetTotalUsers()) - len(users); more > 0 {
			users = append(users, fmt.Sprintf("%d more", more))
		}
		s.Rows = append(s.Rows, []string{Name(b.GetSymbol()), Location(b.GetSymbol()), b.GetReason(),
			cmp.Or(strings.Join(users, ", "), "no known users")})
	}
	return s
}

// Changes lays out changed symbols.
func Changes(list []*queryv1.SymbolChange) Section {
	s := Section{"Changed symbols", []string{"Change", "Kind", "Name", "Location", "Aspects"}, nil}
	for _, c := range list {
		s.Rows = append(s.Rows, []string{Word(c.GetKind()), c.GetSymbol().GetKind(), Name(c.GetSymbol()),
			Location(c.GetSymbol()), strings.Join(c.GetAspects(), ", ")})
	}
	return s
}

// Affected lays out affected symbols or tests.
func Affected(title string, list []*queryv1.AffectedSymbol) Section {
	s := Section{title, []string{"Name", "Location", "Repo", "Evidence"}, nil}
	for _, a := range list {
		s.Rows = append(s.Rows, []string{Name(a.GetSymbol()), Location(a.GetSymbol()),
			a.GetSymbol().GetRepo(), a.GetEvidence()})
	}
	return s
}

// Verdict returns passed or failed.
func Verdict(c *queryv1.CheckChangeResponse) string {
	if c.GetPassed() {
		return "passed"
	}
	return "failed"
}

// notes returns the warnings and gaps of a check.
func notes(c *queryv1.CheckChangeResponse) []string {
	out := append([]string(nil), c.GetWarnings()...)
	for _, g := range c.GetTrailer().GetGaps() {
		out = append(out, Word(g.GetCause())+": "+g.GetDetail())
	}
	return out
}

// Markdown renders a check for a pull request comment.
func Markdown(c *queryv1.CheckChangeResponse) string {
	var m markdown
	fmt.Fprintf(&m.Builder, "## codegraph check %s\n\nCompared with %s at %s.\n", Verdict(c),
		escape.Replace(safetext.Line(c.GetBase().GetRepo())),
		escape.Replace(safetext.Line(c.GetBase().GetRevision())))
	for _, s := range Sections(c) {
		m.table(s.Title, s.Rows, s.Headers...)
	}
	var rows [][]string
	for _, note := range notes(c) {
		rows = append(rows, []string{note})
	}
	m.table("Notes", rows, "Note")
	return m.String()
}
