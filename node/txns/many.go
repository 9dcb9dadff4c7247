package txns

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/api"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/txn"
)

// Bulk is what a Cluster has besides that makes many transactions at a time cheap. Without it they
// are carried out one by one.
type Bulk interface {
	// DrawMany is Draw for n timestamps, in steps of two from the one returned.
	DrawMany(ctx context.Context, n int) (graph.Timestamp, error)
	// Room returns why this node takes nothing that makes its disk fuller.
	Room() error
}

// BulkReplica is a Replica that takes many commands at a time.
type BulkReplica interface {
	// ProposeMany proposes commands, in their order, and calls done with what Propose would have
	// returned for each. It returns when all are done.
	ProposeMany(ctx context.Context, encode []func(term, epoch uint64) []byte,
		done func(i int, res shard.Result, err error))
}

// job is one of many transactions.
type job struct {
	at    int // its place in the request
	id    txn.ID
	start graph.Timestamp
	part  *graph.TxnPart
	size  int // of the request, about that of the transaction

	keys   []txn.Range // of one that is carried out here
	handle txn.Handle
}

// answerPause is how long the first of several answers waits for others: each message costs both
// ends more than the answers in it.
const answerPause = time.Millisecond

// MutateMany implements WriteService.
func (s *Server) MutateMany(req *writev1.MutateManyRequest,
	stream grpc.ServerStreamingServer[writev1.MutateManyResponse]) error {
	ctx := stream.Context()
	if err := s.local.cluster.Enable(ctx); err != nil {
		return err
	}
	left := len(req.GetRequests())
	outcomes := make(chan *writev1.MutateOutcome, left) // nobody waits who answers
	answer := func(j *job, commit graph.Timestamp, err error, here bool) {
		out := &writev1.MutateOutcome{Request: uint32(j.at), Forwarded: !here}
		if err == nil {
			out.Response = committed(j.part, commit)
		} else {
			out.Status = StatusBytes(err)
		}
		outcomes <- out
	}
	s.local.many(ctx, req.GetRequests(), answer)
	for left > 0 {
		resp := &writev1.MutateManyResponse{}
		select {
		case out := <-outcomes:
			resp.Outcomes = append(resp.Outcomes, out)
		case <-ctx.Done():
			return ctx.Err()
		}
		soon := time.After(answerPause)
		for more := true; more && len(resp.Outcomes) < left; { // what comes now leaves together
			select {
			case out := <-outcomes:
				resp.Outcomes = append(resp.Outcomes, out)
			case <-soon:
				more = false
			}
		}
		left -= len(resp.Outcomes)
		if err := stream.Send(resp); err != nil {
			return err
		}
	}
	return nil
}

// StatusBytes returns the google.rpc.Status of an error.
func StatusBytes(err error) []byte {
	b, merr := proto.Marshal(status.Convert(api.Status(err)).Proto())
	if merr != nil {
		return []byte{} // text of an error that is no UTF-8
	}
	return b
}

// many carries out transactions and calls answer once for each. Those within a shard that this node
// leads go to its log together.
func (l *Local) many(ctx context.Context, reqs []*writev1.MutateRequest,
	answer func(j *job, commit graph.Timestamp, err error, here bool)) {
	bulk, _ := l.cluster.(Bulk)
	if bulk != nil && bulk.Room() != nil {
		bulk = nil // the leader of each says so
	}
	shards := l.cluster.Shards()
	slow := func(j *job, here bool) {
		l.tasks.Go(func() {
			commit, err := l.mutate(ctx, j)
			answer(j, commit, err, here)
		})
	}
	groups := map[*leader][]*job{}
	for i, req := range reqs {
		j, err := newJob(i, req)
		if err != nil {
			answer(j, 0, err, true)
			continue
		}
		var ld *leader
		if bulk != nil {
			ld = l.leads(j, shards)
		}
		if ld == nil {
			slow(j, false)
			continue
		}
		groups[ld] = append(groups[ld], j)
	}
	end := func(j *job, rec *graph.TxnRecord) {
		if rec != nil && rec.Status == graph.TxnCommitted {
			answer(j, rec.Commit, nil, true)
		} else {
			slow(j, true) // it says what is the matter, or waits
		}
	}
	if len(groups) > 0 {
		l.tasks.Go(func() { l.together(bulk, groups, end) })
	}
}

// together carries out transactions of shards that this node leads: those that meet nothing under
// way there. All are latched, then one request draws their timestamps. The record of each is
// passed; none for those that have to wait or be asked for again.
func (l *Local) together(bulk Bulk, groups map[*leader][]*job, end func(*job, *graph.TxnRecord)) {
	n := 0
	for ld, jobs := range groups {
		groups[ld] = ld.latchMany(jobs, end)
		n += len(groups[ld])
	}
	if n == 0 {
		return
	}
	first, err := bulk.DrawMany(l.ctx, n)
	for ld, jobs := range groups {
		if len(jobs) == 0 {
			continue
		}
		if err != nil {
			ld.giveUp(jobs, end)
			continue
		}
		at := first
		first += graph.Timestamp(2 * len(jobs))
		l.tasks.Go(func() { ld.many(bulk, at, jobs, end) })
	}
}

func newJob(at int, req *writev1.MutateRequest) (*job, error) {
	j := &job{at: at, start: graph.Timestamp(req.GetStart()), size: req.SizeVT()}
	var err error
	if j.id, err = transactionID(req); err == nil {
		j.part, err = (&reading{txn: graph.TxnID(j.id), req: req}).part()
	}
	return j, err
}

// leads returns the leader of the one shard that a transaction is about, if that is this node.
func (l *Local) leads(j *job, shards []graph.ShardRange) *leader {
	slots, ok := j.part.Slots()
	if !ok || j.part.ReadsIndex() {
		return nil
	}
	l.mu.Lock()
	running := l.running[j.id] != nil
	l.mu.Unlock()
	for _, s := range shards {
		if !s.Slots.Covers(slots) || running {
			continue
		}
		rep := l.cluster.Replica(s.ID)
		if _, ok := rep.(BulkReplica); !ok || rep.LeaderTerm() == 0 {
			return nil
		}
		ld, err := l.leaderOf(s.ID)
		if err != nil {
			return nil
		}
		return ld
	}
	return nil
}

// giveUp ends transactions that were not proposed.
func (ld *leader) giveUp(jobs []*job, end func(*job, *graph.TxnRecord)) {
	ld.doneMany(jobs)
	for _, j := range jobs {
		end(j, nil)
	}
}

// maxTogether bounds the bytes of transactions that share an entry of the log: Raft sends and
// stores it in one piece.
const maxTogether = 256 << 10

// many carries out latched transactions for which timestamps were drawn from first on.
func (ld *leader) many(bulk Bulk, first graph.Timestamp, jobs []*job,
	end func(*job, *graph.TxnRecord)) {
	first, err := ld.assignMany(bulk, first, jobs)
	if err != nil {
		ld.giveUp(jobs, end)
		return
	}
	var encode []func(term, epoch uint64) []byte
	var parts [][]*job
	for at := first; len(jobs) > 0; {
		n, size := 0, 0
		for n < len(jobs) && (n == 0 || size+jobs[n].size <= maxTogether) {
			size += jobs[n].size
			n++
		}
		encode, parts = append(encode, ld.encoder(at, jobs[:n])), append(parts, jobs[:n])
		at += graph.Timestamp(2 * n)
		jobs = jobs[n:]
	}
	rep, _ := ld.rep.(BulkReplica)
	rep.ProposeMany(ld.local.ctx, encode, func(i int, res shard.Result, err error) {
		switch {
		case res.Index == 0 && !graph.IsKind(err, graph.KindNotLeader):
			// nobody knows: the latches stay until somebody does (X3)
			ld.local.tasks.Go(func() { ld.again(encode[i], parts[i], end) })
		case res.Index == 0 || res.Err != nil || len(res.Parts) != len(parts[i]):
			ld.giveUp(parts[i], end)
		default:
			ld.doneMany(parts[i])
			for k, j := range parts[i] {
				if p := &res.Parts[k]; p.Err == nil {
					end(j, p.Txn)
				} else {
					end(j, nil)
				}
			}
		}
	})
}

// encoder returns what makes the command of transactions with timestamps from at on.
func (ld *leader) encoder(at graph.Timestamp, jobs []*job) func(_, epoch uint64) []byte {
	ts := make([]*graph.OnePhase, len(jobs))
	for i, j := range jobs {
		ts[i] = &graph.OnePhase{Txn: graph.TxnID(j.id), Primary: j.part.Primary(), Start: j.start,
			Commit: at + graph.Timestamp(2*i), Part: *j.part}
		if j.start == 0 { // nothing that it touches is under way: it begins now
			ts[i].Start = ts[i].Commit - 2
		}
	}
	return func(_, epoch uint64) []byte { return shard.EncodeMany(ld.term, epoch, ts) }
}

// again proposes a command whose fate is not known until it is, or the term ends.
func (ld *leader) again(encode func(_, epoch uint64) []byte, jobs []*job,
	end func(*job, *graph.TxnRecord)) {
	_, known, _ := ld.propose(func(epoch uint64) []byte { return encode(0, epoch) })
	if known {
		ld.giveUp(jobs, end) // the record answers
		return
	}
	for _, j := range jobs {
		end(j, nil)
	}
}

// latchMany registers the transactions that overlap with nothing under way.
func (ld *leader) latchMany(jobs []*job, end func(*job, *graph.TxnRecord)) (ready []*job) {
	slots := ld.rep.State().Descriptor().Slots
	for _, j := range jobs {
		j.keys = latches(j.part, slots)
	}
	ld.mu.Lock()
	defer ld.mu.Unlock()
	for _, j := range jobs {
		if ld.writes.Overlaps(j.keys) {
			end(j, nil)
			continue
		}
		j.handle = ld.writes.Register(j.keys)
		ready = append(ready, j)
	}
	return ready
}

// assignMany gives the latched transactions timestamps from first on, in their order; others, if
// these are too low by now. It returns the first.
func (ld *leader) assignMany(bulk Bulk, first graph.Timestamp, jobs []*job) (graph.Timestamp,
	error) {
	for {
		ok := true
		ld.mu.Lock()
		for i, j := range jobs {
			ok = ok && ld.writes.Assign(j.handle, first+graph.Timestamp(2*i))
		}
		ld.mu.Unlock()
		if ok {
			return first, nil
		}
		var err error
		if first, err = bulk.DrawMany(ld.local.ctx, len(jobs)); err != nil {
			return 0, err
		}
	}
}

// doneMany ends writes and wakes who waits for them.
func (ld *leader) doneMany(jobs []*job) {
	ld.mu.Lock()
	defer ld.mu.Unlock()
	for _, j := range jobs {
		ld.writes.Done(j.handle)
	}
	close(ld.changed)
	ld.changed = make(chan struct{})
}
