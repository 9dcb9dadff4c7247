package jobs

import (
	"cmp"
	"strconv"
	"strings"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/codegraphdb/codegraph/api"
	"github.com/codegraphdb/codegraph/cluster"
	jobtable "github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/operators"
)

// entry is one operation: a job or an operator.
type entry struct {
	job      *jobtable.Job
	operator *cluster.Operator
}

// find returns the operation of a name.
func find(s *cluster.Snapshot, name string) (entry, error) {
	if text, ok := strings.CutPrefix(name, Prefix); ok {
		id, err := strconv.ParseUint(text, 10, 64)
		if j := s.Jobs().Job(id); err == nil && j != nil {
			return entry{job: j}, nil
		}
	}
	if id, ok := strings.CutPrefix(name, operators.Prefix); ok {
		if o, known := s.Operator(id); known {
			return entry{operator: o}, nil
		}
	}
	return entry{}, graph.Errorf("operations", graph.KindNotFound, "there is no operation %q", name).
		WithRemedy("`cgctl job list` shows recent jobs")
}

// entries returns all operations.
func entries(s *cluster.Snapshot) (out []entry) {
	t := s.Jobs()
	for _, list := range [][]*jobtable.Job{t.Ended, t.Open} {
		for _, j := range list {
			out = append(out, entry{job: j})
		}
	}
	open, ended := s.Operators()
	for _, list := range [][]*cluster.Operator{ended, open} {
		for _, o := range list {
			out = append(out, entry{operator: o})
		}
	}
	return out
}

func (e entry) name() string {
	if e.job != nil {
		return Name(e.job.ID)
	}
	return operators.Name(e.operator.ID)
}

// place is where an operation stands in the list: by when it was asked for (O2).
type place struct {
	began int64
	name  string
}

func (e entry) place() place {
	if e.job != nil {
		return place{e.job.QueuedMillis, e.name()}
	}
	return place{e.operator.StartedMillis, e.name()}
}

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.began, q.began), cmp.Compare(p.name, q.name))
}

func (e entry) done() bool {
	if e.job != nil {
		return e.job.State.Ended()
	}
	return e.operator.Step == cluster.StepDone
}

// failure is why it has not done what it was to do; nil if it has, or is at it.
func (e entry) failure() error {
	switch j, o := e.job, e.operator; {
	case !e.done():
	case j != nil && j.State != jobtable.Done:
		return graph.Errorf("", j.Kind, "job %d %s: %s", j.ID, j.State, j.Note)
	case o != nil && o.Cancelled != "":
		return graph.Errorf("", graph.KindCanceled, "operator %s of %s cancelled: %s", o.ID,
			cluster.GroupName(o.Shard), o.Cancelled)
	}
	return nil
}

// message describes the operation in full; trouble is why an operator's step is not done yet.
func (e entry) message(trouble string) proto.Message {
	if e.job != nil {
		j := Out(e.job)
		j.Note = cmp.Or(j.GetNote(), trouble)
		return j
	}
	o := operators.Out(e.operator)
	if !e.done() {
		o.Error = trouble
	}
	return o
}

func (e entry) operation(trouble string) (*longrunningpb.Operation, error) {
	about, err := anypb.New(e.message(trouble))
	op := &longrunningpb.Operation{Name: e.name(), Metadata: about, Done: e.done()}
	if why := e.failure(); why != nil {
		op.Result = &longrunningpb.Operation_Error{Error: status.Convert(api.Status(why)).Proto()}
	} else if e.done() {
		op.Result = &longrunningpb.Operation_Response{Response: about}
	}
	return op, err
}

// field returns what a filter may ask for.
func (e entry) field(name string) (string, bool) {
	switch name {
	case "done":
		return strconv.FormatBool(e.done()), true
	case "metadata.source.repo":
		if e.job != nil {
			return e.job.Source.Repo, true
		}
		return "", true
	case "metadata.shard_id":
		if e.operator != nil {
			return strconv.FormatUint(e.operator.Shard, 10), true
		}
		return "", true
	}
	return "", false
}
