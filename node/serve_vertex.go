package node

import (
	"context"
	"time"

	"google.golang.org/grpc"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/queries"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/node/txns"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
)

// vertexServer reads vertices by key. Strong reads of what transactions made, in shards that this
// node leads, need no timestamp (txns.Latest); the others of a call share one view. So many reads
// share what a strong one costs: a confirmation of each leader that is sent after all of them came
// (rules 6.1 and 6.5).
type vertexServer struct {
	queryv1.UnimplementedVertexServiceServer
	node *Node
}

const (
	maxVertices = 4096
	// vertexGrace is how long vertices of a shard are read together. If one of them waits for a
	// transaction longer than that, each is read for itself.
	vertexGrace = 50 * time.Millisecond
)

// vertexRead is one call under way.
type vertexRead struct {
	node    *Node
	ids     []graph.VertexID
	answers chan *queryv1.VertexAnswer
}

// GetVertices implements VertexService.
func (s *vertexServer) GetVertices(req *queryv1.GetVerticesRequest,
	stream grpc.ServerStreamingServer[queryv1.GetVerticesResponse]) error {
	const op = "node.GetVertices"
	ctx, cancel := queries.WithDeadline(stream.Context())
	defer cancel()
	if n := len(req.GetKeys()); n > maxVertices {
		return graph.Errorf(op, graph.KindLimit, "%d vertices requested (limit %d)", n, maxVertices)
	}
	r := &vertexRead{node: s.node, ids: make([]graph.VertexID, len(req.GetKeys())),
		answers: make(chan *queryv1.VertexAnswer, len(req.GetKeys()))} // nobody waits who answers
	strong := req.GetOptions().GetMode() == queryv1.ReadMode_READ_MODE_STRONG &&
		req.GetOptions().GetAsOf() == 0 && req.GetOptions().GetAsOfCommit() == "" &&
		auth.From(ctx).ReadsAll()
	m := s.node.meta.state.Snapshot().Map()
	led := map[uint64][]int{} // by shard
	var rest []int
	for i, key := range req.GetKeys() {
		r.ids[i] = graph.IDOf(key)
		d := m.ShardOf(r.ids[i].Slot())
		if d != nil && strong && graph.IsMade(key) && s.node.txns.Leads(d.ID) {
			led[d.ID] = append(led[d.ID], i)
		} else {
			rest = append(rest, i)
		}
	}
	for shard, part := range led {
		s.node.tasks.Go(func() { r.latest(ctx, shard, part, req.GetOptions()) })
	}
	switch {
	case len(rest) == 0:
	case len(led) == 0: // there is nothing to send meanwhile
		r.atView(ctx, rest, req.GetOptions())
	default:
		s.node.tasks.Go(func() { r.atView(ctx, rest, req.GetOptions()) })
	}
	return r.send(stream)
}

// send sends answers as they come; what is there leaves together.
func (r *vertexRead) send(stream grpc.ServerStreamingServer[queryv1.GetVerticesResponse]) error {
	for left := len(r.ids); left > 0; {
		resp := &queryv1.GetVerticesResponse{Answers: []*queryv1.VertexAnswer{<-r.answers}}
		for more := true; more; {
			select {
			case a := <-r.answers:
				resp.Answers = append(resp.Answers, a)
			default:
				more = false
			}
		}
		left -= len(resp.Answers)
		if err := stream.Send(resp); err != nil {
			return err // those who read answer into the channel and end
		}
	}
	return nil
}

// latest reads vertices of a shard that this node led a moment ago.
func (r *vertexRead) latest(ctx context.Context, shard uint64, part []int,
	o *queryv1.ReadOptions) {
	soon, cancel := context.WithTimeout(ctx, vertexGrace)
	defer cancel()
	got, err := r.node.txns.Latest(soon, shard, reads.Pick(r.ids, part))
	if err != nil {
		r.atView(ctx, part, o)
		return
	}
	for n, i := range part {
		r.answers <- r.answer(i, &got[n].Vertex, got[n].At, nil)
	}
}

// atView reads vertices at one view, by shard.
func (r *vertexRead) atView(ctx context.Context, part []int, o *queryv1.ReadOptions) {
	view, err := r.node.viewFor(ctx, o)
	if err != nil {
		r.fail(part, err)
		return
	}
	m := r.node.meta.state.Snapshot().Map()
	shards := map[uint64][]int{}
	for n, known := range r.node.shape.Remembered(view, reads.Pick(r.ids, part)) {
		i := part[n]
		if known != nil {
			r.answers <- r.answer(i, known, view.At, view.ViewInfo)
			continue
		}
		d := m.ShardOf(r.ids[i].Slot())
		if d == nil {
			r.fail([]int{i}, graph.Errorf("node.GetVertices", graph.KindUnavailable,
				"no shard has slot %d", r.ids[i].Slot()))
			continue
		}
		shards[d.ID] = append(shards[d.ID], i)
	}
	for _, part := range shards {
		r.node.tasks.Go(func() { r.shard(ctx, view, part) })
	}
}

// shard reads vertices of one shard together or, if that takes long, each for itself.
func (r *vertexRead) shard(ctx context.Context, view *views.Read, part []int) {
	soon, cancel := context.WithTimeout(ctx, vertexGrace)
	err := r.read(soon, view, part)
	late := cutShort(err, soon, ctx)
	cancel()
	if !late {
		r.fail(part, err)
		return
	}
	for _, i := range part {
		r.node.tasks.Go(func() { r.fail([]int{i}, r.read(ctx, view, []int{i})) })
	}
}

// read reads vertices of a shard and answers for all of them, or for none and returns why.
func (r *vertexRead) read(ctx context.Context, view *views.Read, part []int) error {
	src := r.node.reads.Open(view, reads.Options{})
	defer src.Close()
	vs, err := r.node.shape.Over(src, view).Lookup(ctx, reads.Pick(r.ids, part), true)
	if err != nil {
		return err
	}
	for n, i := range part {
		r.answers <- r.answer(i, &vs[n], view.At, view.ViewInfo)
	}
	return nil
}

func (r *vertexRead) answer(i int, v *graph.Vertex, at graph.Timestamp,
	view *cluster.ViewInfo) *queryv1.VertexAnswer {
	a := &queryv1.VertexAnswer{Request: uint32(i), Timestamp: uint64(at), Token: uint64(at)}
	if v.Kind == graph.KindNone {
		return a
	}
	sym := query.Symbol{Vertex: *v}
	if view != nil {
		sym.RepoName = view.RepoName(v.Repo)
	}
	a.Symbol = wire.Symbol(&sym)
	return a
}

// fail answers with an error, if there is one.
func (r *vertexRead) fail(part []int, err error) {
	if err == nil {
		return
	}
	for _, i := range part {
		r.answers <- &queryv1.VertexAnswer{Request: uint32(i), Status: txns.StatusBytes(err)}
	}
}
