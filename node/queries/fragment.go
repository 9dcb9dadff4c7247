package queries

import (
	"context"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"

	"github.com/codegraphdb/codegraph/node/admission"
	"github.com/codegraphdb/codegraph/query"
)

// RunFragment runs a fragment of another node's query on one shard. It borrows memory like a query,
// but waits for no place: its query has one, and two full nodes would wait for each other.
func (s *Server) RunFragment(ctx context.Context, shard query.Source,
	req *peerv1.RunFragmentRequest, reply func([]byte) error) error {
	ctx, cancel := context.WithTimeout(ctx, DefaultDeadline)
	defer cancel()
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	loan := s.pool.Open(admission.Priority(req.GetPriority()), end)
	defer loan.Close()
	env := &query.Env{Source: shard, Limits: query.Limits{Lender: loan}, Procedures: s.procedure,
		Plans: s.plans}
	if err := env.RunFragment(ctx, req.GetFragment(), reply); err != nil {
		return failed(ctx, err)
	}
	return nil
}
