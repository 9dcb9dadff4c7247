package tck

import "regexp"

// Tier says what a database must offer for a scenario.
type Tier uint8

// The tiers: a scenario belongs to the last one that it needs.
const (
	Read       Tier = iota // queries that only read; the graph is made with CREATE all the same
	Write                  // the query under test changes the graph
	Procedures             // CALL of a procedure that the scenario defines
	Temporal               // dates, times and durations
	tiers
)

var tierNames = [tiers]string{"read", "write", "procedures", "temporal"}

// String is the name of the tier.
func (t Tier) String() string { return tierNames[t] }

var (
	quoted   = regexp.MustCompile(`'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|` + "`[^`]*`")
	temporal = regexp.MustCompile(
		`(?i)\b(date|time|datetime|localtime|localdatetime|duration)(\.\w+)?\(`)
	changes = regexp.MustCompile(`(?i)\b(CREATE|MERGE|SET|REMOVE|DELETE)\b`)
)

// tier is told from the words of the queries.
func (s *Scenario) tier() Tier {
	t := Read
	for _, st := range s.steps {
		query := quoted.ReplaceAllString(st.doc, "''")
		switch {
		case temporal.MatchString(query):
			return Temporal
		case procedureStep.MatchString(st.text):
			t = Procedures
		case st.text == executing && changes.MatchString(query):
			t = max(t, Write)
		}
	}
	return t
}
