package codegraph

import (
	"context"
	"crypto/rand"

	"google.golang.org/grpc"

	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// NewTransactionID returns an id for a transaction.
func NewTransactionID() []byte {
	id := make([]byte, 16)
	_, _ = rand.Read(id) // never fails
	return id
}

// Mutate carries out a transaction. Without an id it gets one; with that it is sent again, through
// one node after the other, until one says what became of it or ctx ends. An error of the kind
// graph.KindUnknown or graph.KindDeadline leaves that open: the same id asks again. Reads of this
// client see it.
//
// It goes to the node that leads the shard of what it writes first, together with what other
// goroutines have for that node.
func (c *Client) Mutate(ctx context.Context, req *writev1.MutateRequest) (
	*writev1.MutateResponse, error) {
	if len(req.GetTransactionId()) == 0 {
		req = &writev1.MutateRequest{TransactionId: NewTransactionID(), Start: req.GetStart(),
			Operations: req.GetOperations(), Preconditions: req.GetPreconditions(),
			Reads: req.GetReads(), Validate: req.GetValidate(), Locks: req.GetLocks(),
			Together: req.GetTogether()}
	}
	if resp, err := c.mutateAtLeader(ctx, req); resp != nil || err != nil {
		c.observe(resp.GetToken())
		return resp, err
	}
	var resp *writev1.MutateResponse
	err := c.do(ctx, c.writing("Mutate"),
		func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
			resp, err = writev1.NewWriteServiceClient(conn).Mutate(ctx, req)
			return err
		})
	if err != nil {
		return nil, err
	}
	c.observe(resp.GetToken())
	return resp, nil
}

// mutateAtLeader asks the node that leads the shard of the first vertex. Without a response and an
// error any node is to be asked.
func (c *Client) mutateAtLeader(ctx context.Context, req *writev1.MutateRequest) (
	*writev1.MutateResponse, error) {
	if hasAuthToken(ctx) { // batched calls use the client's own credentials
		return nil, nil
	}
	e := c.routes.nodeOf(ctx, firstSlot(req))
	if e == nil {
		return nil, nil
	}
	out, err := e.mutations.ask(ctx, req)
	if err == nil {
		if out.GetForwarded() {
			c.routes.moved()
		}
		err = statusError(out.GetStatus())
	}
	if err == nil {
		c.routes.reached(e)
		return out.GetResponse(), nil
	}
	failed := wrap("Mutate", e.addr, err)
	switch {
	case ctx.Err() != nil:
		return nil, ended(ctx, "Mutate", failed, nil)
	case failed.Detail == nil:
		c.routes.avoid(e)
	case !passingWrite(failed):
		return nil, failed
	}
	return nil, nil
}

// mutateMany makes the call of a gatherer.
func (e *endpoint) mutateMany(ctx context.Context, all []*writev1.MutateRequest,
	answer func(i uint32, a *writev1.MutateOutcome, err error)) error {
	stream, err := writev1.NewWriteServiceClient(e.conn).MutateMany(ctx,
		&writev1.MutateManyRequest{Requests: all})
	for err == nil {
		var resp *writev1.MutateManyResponse
		if resp, err = stream.Recv(); err != nil {
			break
		}
		for _, out := range resp.GetOutcomes() {
			answer(out.GetRequest(), out, nil)
		}
	}
	return err
}

// firstSlot returns the slot whose leader is to be asked; a wrong one costs a hop.
func firstSlot(req *writev1.MutateRequest) graph.Slot {
	var on *writev1.VertexRef
	switch {
	case len(req.GetOperations()) > 0:
		switch w := req.GetOperations()[0].GetWhat().(type) {
		case *writev1.Operation_CreateVertex:
			on = &writev1.VertexRef{Ref: &writev1.VertexRef_CreatedBy{}}
		case *writev1.Operation_CreateEdge:
			on = w.CreateEdge.GetSource()
		case *writev1.Operation_Set:
			on = vertexOf(w.Set.GetOn())
		case *writev1.Operation_Delete:
			on = vertexOf(w.Delete.GetOn())
		}
	case len(req.GetLocks()) > 0:
		on = req.GetLocks()[0].GetVertex()
	case len(req.GetPreconditions()) > 0:
		on = vertexOf(req.GetPreconditions()[0].GetOn())
	}
	if key := on.GetKey(); key != "" {
		return graph.SlotOf(key)
	}
	var id graph.TxnID
	copy(id[:], req.GetTransactionId())
	if req.GetTogether() {
		return graph.SlotOf(graph.MadeKeyTogether(id, 0))
	}
	return graph.SlotOf(graph.MadeKey(id, int(on.GetCreatedBy())))
}

func vertexOf(e *writev1.Element) *writev1.VertexRef {
	if e.GetEdge() != nil {
		return e.GetEdge().GetSource()
	}
	return e.GetVertex()
}
