package jobs

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// MaxHistory is how many commits a job takes in at most.
const MaxHistory = 128

// Change is a change of the table: exactly one of its fields is set.
type Change struct {
	Add    *Add    `json:"add,omitempty"`
	Lease  *Worker `json:"lease,omitempty"` // gives a worker its next job
	Renew  *Renew  `json:"renew,omitempty"`
	End    *End    `json:"end,omitempty"`
	Cancel *Cancel `json:"cancel,omitempty"`
	Forget string  `json:"forget,omitempty"` // the source and the jobs of a repository
}

// Add queues a job, from the source that it brings or from the one that is known.
type Add struct {
	Request string  `json:"request"`
	Repo    string  `json:"repo"`
	Source  *Source `json:"source,omitempty"`
	Order
}

// Renew keeps a job for another lease.
type Renew struct {
	ID       uint64           `json:"id"`
	Attempt  uint32           `json:"attempt"`
	Progress Progress         `json:"progress"`
	BeganAt  *graph.Timestamp `json:"began_at,omitempty"` // the first one stays
}

// End says what became of a job: Done, Failed, or Queued if the worker gives it back.
type End struct {
	ID      uint64 `json:"id"`
	Attempt uint32 `json:"attempt"`
	State   State  `json:"state"`
	Outcome
}

// Cancel ends a job whoever has it.
type Cancel struct {
	ID     uint64 `json:"id"`
	Reason string `json:"reason,omitempty"`
}

// Text is a text of a change with what it is.
type Text struct{ What, Text string }

// Texts lists what people and workers have written into the change.
func (c *Change) Texts() []Text {
	out := []Text{{"repository name", c.Forget}}
	if a := c.Add; a != nil {
		out = append(out, Text{"request id", a.Request}, Text{"repository name", a.Repo},
			Text{"revision", a.Revision})
		if s := a.Source; s != nil {
			out = append(out, Text{"repository name", s.Repo}, Text{"source", s.URL}, Text{"ref", s.Ref},
				Text{"credentials file", s.Credentials}, Text{"host", s.Host})
		}
	}
	if w := c.Lease; w != nil {
		out = append(out, Text{"worker", w.ID}, Text{"host", w.Host})
	}
	if r := c.Renew; r != nil {
		out = append(out, Text{"phase", r.Progress.Phase}, Text{"revision", r.Progress.Revision})
	}
	if e := c.End; e != nil {
		out = append(out, Text{"note", e.Note})
	}
	if c.Cancel != nil {
		out = append(out, Text{"reason", c.Cancel.Reason})
	}
	return out
}

// Validate checks what can be told without the table.
func (c *Change) Validate() error {
	set := 0
	for _, is := range []bool{c.Add != nil, c.Lease != nil, c.Renew != nil, c.End != nil,
		c.Cancel != nil, c.Forget != ""} {
		if is {
			set++
		}
	}
	switch {
	case set != 1:
		return invalid("%d changes of jobs in one", set)
	case c.Add != nil:
		return c.Add.validate()
	case c.Lease != nil && c.Lease.ID == "":
		return invalid("the worker has no name")
	case c.End != nil && c.End.State != Done && c.End.State != Failed && c.End.State != Queued:
		return invalid("a job does not end as %q", c.End.State)
	}
	return nil
}

func (a *Add) validate() error {
	switch {
	case a.Request == "" || a.Repo == "" || strings.TrimSpace(a.Repo) != a.Repo:
		return invalid("request %q for repository %q: a name is empty or has surrounding spaces",
			a.Request, a.Repo)
	case strings.HasPrefix(a.Revision, "-"):
		return invalid("%q is not a revision", a.Revision)
	case a.History > MaxHistory:
		return invalid("a history of %d commits (limit %d)", a.History, MaxHistory)
	case a.Source == nil:
		return nil
	case a.Source.Repo != a.Repo:
		return invalid("a source of %q for repository %q", a.Source.Repo, a.Repo)
	}
	return a.Source.validate()
}
