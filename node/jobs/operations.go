package jobs

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/codegraphdb/codegraph/cluster"
	jobtable "github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

const (
	parent     = "operations"
	pageMost   = 1000
	waitMost   = 2 * time.Second // (O3)
	freshMost  = time.Second
	byRequest  = "by request"
	opList     = "operations.ListOperations"
	filterHelp = "use `field = value`, joined with AND; fields: done, metadata.source.repo, " +
		"metadata.shard_id"
)

// Operations implements google.longrunning.Operations.
type Operations struct {
	longrunningpb.UnimplementedOperationsServer
	// State is that of the meta group.
	State *cluster.State
	// Propose applies a command of the meta group and returns once State has it.
	Propose func(context.Context, cluster.Command) ([]byte, error)
	// Fresh waits until State has everything acknowledged before the call.
	Fresh func(context.Context) error
	// Troubles says why operators do not go on, by their ids.
	Troubles func(context.Context) (map[string]string, error)
}

// snapshot is the state as it is now; without a leader of the meta group, as this node knows it
// (O1).
func (s *Operations) snapshot(ctx context.Context) *cluster.Snapshot {
	ctx, cancel := context.WithTimeout(ctx, freshMost)
	defer cancel()
	_ = s.Fresh(ctx)
	return s.State.Snapshot()
}

// describe turns entries into operations, and asks for what keeps operators from going on.
func (s *Operations) describe(ctx context.Context,
	list []entry) ([]*longrunningpb.Operation, error) {
	var troubles map[string]string
	var unknown error
	if slices.ContainsFunc(list, func(e entry) bool { return e.operator != nil && !e.done() }) {
		troubles, unknown = s.Troubles(ctx)
	}
	out := make([]*longrunningpb.Operation, len(list))
	for i, e := range list {
		trouble := ""
		if unknown != nil {
			trouble = "no status from the meta leader: " + unknown.Error()
		} else if e.operator != nil {
			trouble = troubles[e.operator.ID]
		}
		if e.job != nil {
			trouble = waitingReason(s.State.Snapshot().Jobs(), e.job, time.Now())
		}
		var err error
		if out[i], err = e.operation(trouble); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// ListOperations implements google.longrunning.Operations: oldest first.
func (s *Operations) ListOperations(ctx context.Context, req *longrunningpb.ListOperationsRequest) (
	*longrunningpb.ListOperationsResponse, error) {
	if req.GetName() != "" && req.GetName() != parent {
		return nil, graph.Errorf(opList, graph.KindInvalid, "%q has no operations", req.GetName()).
			WithRemedy("operations are listed under %q", parent)
	}
	if req.GetReturnPartialSuccess() {
		return nil, graph.Errorf(opList, graph.KindUnsupported, "return_partial_success is not supported")
	}
	keep, err := parseFilter(req.GetFilter())
	if err != nil {
		return nil, err
	}
	after, err := parseToken(req.GetPageToken())
	if err != nil {
		return nil, err
	}
	list := slices.DeleteFunc(entries(s.snapshot(ctx)), func(e entry) bool {
		return !keep(e) || e.place().compare(after) <= 0
	})
	coldsort.SortFunc(list, func(a, b entry) int { return a.place().compare(b.place()) })
	resp := &longrunningpb.ListOperationsResponse{}
	size := pageMost
	if n := int(req.GetPageSize()); n > 0 {
		size = min(n, pageMost)
	}
	if len(list) > size {
		list = list[:size]
		resp.NextPageToken = list[size-1].place().token()
	}
	resp.Operations, err = s.describe(ctx, list)
	return resp, err
}

// GetOperation implements google.longrunning.Operations.
func (s *Operations) GetOperation(ctx context.Context, req *longrunningpb.GetOperationRequest) (
	*longrunningpb.Operation, error) {
	return s.get(ctx, s.snapshot(ctx), req.GetName())
}

func (s *Operations) get(ctx context.Context, at *cluster.Snapshot, name string) (
	*longrunningpb.Operation, error) {
	e, err := find(at, name)
	if err != nil {
		return nil, err
	}
	list, err := s.describe(ctx, []entry{e})
	if err != nil {
		return nil, err
	}
	return list[0], nil
}

// WaitOperation implements google.longrunning.Operations: it answers as soon as the operation has
// ended, and otherwise after the time asked for, or sooner (O3).
func (s *Operations) WaitOperation(ctx context.Context, req *longrunningpb.WaitOperationRequest) (
	*longrunningpb.Operation, error) {
	name, most := req.GetName(), waitMost
	if req.GetTimeout() != nil {
		most = min(most, req.GetTimeout().AsDuration())
	}
	if _, err := find(s.snapshot(ctx), name); err != nil {
		return nil, err
	}
	waiting, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	_, _ = s.State.Wait(waiting, func(at *cluster.Snapshot) bool {
		e, err := find(at, name)
		return err != nil || e.done()
	})
	return s.get(ctx, s.State.Snapshot(), name)
}

// CancelOperation implements google.longrunning.Operations. What has ended is not cancelled.
func (s *Operations) CancelOperation(ctx context.Context,
	req *longrunningpb.CancelOperationRequest) (
	*emptypb.Empty, error) {
	e, err := find(s.snapshot(ctx), req.GetName())
	if err != nil {
		return nil, err
	}
	now := time.Now().UnixMilli()
	var c cluster.Command
	if e.job != nil {
		c = &cluster.ChangeJobs{NowMillis: now, Change: jobtable.Change{
			Cancel: &jobtable.Cancel{ID: e.job.ID, Reason: byRequest}}}
	} else {
		c = &cluster.CancelOperator{ID: e.operator.ID, Reason: byRequest, NowMillis: now}
	}
	_, err = s.Propose(ctx, c)
	return &emptypb.Empty{}, err
}

// parseFilter reads the part of AIP-160 that says what a few fields are to be.
func parseFilter(text string) (func(entry) bool, error) {
	var want [][2]string
	for _, term := range strings.Split(text, " AND ") {
		if strings.TrimSpace(text) == "" {
			break
		}
		name, value, ok := strings.Cut(term, "=")
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		value, valid := filterValue(name, value)
		if _, known := (entry{job: &jobtable.Job{}}).field(name); !ok || !known || !valid {
			return nil, graph.Errorf(opList, graph.KindInvalid, "filter %q: cannot parse %q", text,
				strings.TrimSpace(term)).WithRemedy(filterHelp)
		}
		want = append(want, [2]string{name, value})
	}
	return func(e entry) bool {
		for _, term := range want {
			if has, _ := e.field(term[0]); has != term[1] {
				return false
			}
		}
		return true
	}, nil
}

// filterValue returns the value of a filter term, and whether it is one value of the field's type.
// Other AIP-160 syntax (OR, NOT, wildcards, parentheses) is refused rather than compared as text.
func filterValue(field, text string) (string, bool) {
	value, err := strconv.Unquote(text)
	if err != nil {
		if value = text; text == "" || strings.ContainsAny(text, " \t\n=<>!()\"'") {
			return "", false
		}
	}
	switch field {
	case "done":
		return value, value == "true" || value == "false"
	case "metadata.shard_id":
		_, err := strconv.ParseUint(value, 10, 64)
		return value, err == nil
	}
	return value, !strings.Contains(value, "*")
}

// token names the place of a page's last operation, which may be forgotten before the next page is
// asked for.
func (p place) token() string { return strconv.FormatInt(p.began, 10) + " " + p.name }

// parseToken returns the place after which a page begins.
func parseToken(token string) (place, error) {
	if token == "" {
		return place{began: -1}, nil
	}
	millis, name, ok := strings.Cut(token, " ")
	began, err := strconv.ParseInt(millis, 10, 64)
	if err != nil || !ok {
		return place{}, graph.Errorf(opList, graph.KindInvalid, "invalid page token %q",
			token).WithRemedy("pass next_page_token unchanged")
	}
	return place{began, name}, nil
}
