package codegraph

import (
	"context"
	"errors"

	"google.golang.org/grpc"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// Vertex returns the vertex with a symbol key, and fails with graph.KindNotFound if there is none.
// Of the options, which may be nil, mode and token count. It asks the node that leads the shard of
// the vertex, together with what other goroutines want of that node.
func (c *Client) Vertex(ctx context.Context, key string, o *queryv1.ReadOptions) (
	*queryv1.Symbol, error) {
	const op = "Vertex"
	req := &queryv1.GetVerticesRequest{Keys: []string{key}, Options: &queryv1.ReadOptions{
		Mode: o.GetMode(), Token: max(o.GetToken(), c.token.Load())}}
	a, err := c.vertexAtLeader(ctx, req)
	if a == nil && err == nil {
		err = c.do(ctx, c.reading(op),
			func(ctx context.Context, conn grpc.ClientConnInterface) error {
				err := c.gateway(conn).getVertices(ctx, req,
					func(_ uint32, got *queryv1.VertexAnswer, _ error) { a = got })
				return errors.Join(err, statusError(a.GetStatus()))
			})
	}
	if err != nil {
		return nil, err
	}
	c.observe(a.GetToken())
	if a.GetSymbol() == nil {
		return nil, graph.Errorf(op, graph.KindNotFound, "there is no vertex %s", key)
	}
	return a.GetSymbol(), nil
}

// vertexAtLeader asks the node that leads the shard. Without an answer and an error any node is to
// be asked.
func (c *Client) vertexAtLeader(ctx context.Context, req *queryv1.GetVerticesRequest) (
	*queryv1.VertexAnswer, error) {
	if hasAuthToken(ctx) { // batched calls use the client's own credentials
		return nil, nil
	}
	e := c.routes.nodeOf(ctx, graph.SlotOf(req.GetKeys()[0]))
	if e == nil {
		return nil, nil
	}
	from := &e.snapshot
	if req.GetOptions().GetMode() == queryv1.ReadMode_READ_MODE_STRONG {
		from = &e.strong
	}
	a, err := from.ask(ctx, req)
	if err == nil {
		err = statusError(a.GetStatus())
	}
	if err == nil {
		c.routes.reached(e)
		return a, nil
	}
	failed := wrap("Vertex", e.addr, err)
	switch {
	case ctx.Err() != nil:
		return nil, ended(ctx, "Vertex", failed, nil)
	case failed.Detail == nil:
		c.routes.avoid(e)
	case !passing(failed):
		return nil, failed
	}
	return nil, nil
}

// vertices makes the call of a gatherer: the requests have one mode.
func (e *endpoint) vertices(ctx context.Context, all []*queryv1.GetVerticesRequest,
	answer func(i uint32, a *queryv1.VertexAnswer, err error)) error {
	req := &queryv1.GetVerticesRequest{Keys: make([]string, len(all)),
		Options: &queryv1.ReadOptions{Mode: all[0].GetOptions().GetMode()}}
	for i, r := range all {
		req.Keys[i] = r.GetKeys()[0]
		req.Options.Token = max(req.Options.Token, r.GetOptions().GetToken())
	}
	return e.getVertices(ctx, req, answer)
}

// getVertices asks the node.
func (e *endpoint) getVertices(ctx context.Context, req *queryv1.GetVerticesRequest,
	pass func(uint32, *queryv1.VertexAnswer, error)) error {
	q := question[queryv1.GetVerticesResponse]{
		request: &queryv1.ConverseRequest{
			Request: &queryv1.ConverseRequest_GetVertices{GetVertices: req}},
		unwrap: (*queryv1.ConverseResponse).GetGetVertices,
		call: func(ctx context.Context) (queryv1.VertexService_GetVerticesClient, error) {
			return queryv1.NewVertexServiceClient(e.conn).GetVertices(ctx, req)
		}}
	a, m, err := q.ask(ctx, &e.talks)
	if err != nil {
		return err
	}
	for left := len(req.GetKeys()); err == nil; m, err = a.receive() {
		for _, v := range m.GetAnswers() {
			pass(v.GetRequest(), v, nil)
		}
		if left -= len(m.GetAnswers()); left <= 0 {
			break
		}
	}
	a.close(err == nil)
	return err
}
