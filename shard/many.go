package shard

import "github.com/codegraphdb/codegraph/graph"

// EncodeMany makes the command of several transactions within the shard. Each is judged for itself,
// in their order, as if they were commands that follow each other.
func EncodeMany(term, epoch uint64, ts []*graph.OnePhase) []byte {
	return graph.AppendOnePhases(commandBytes(cmdMany, term, epoch, 0), ts)
}

// batched is what the batch of an applier has of transactions.
type batched struct {
	// touched has the ids of the transactions within the shard that are in the batch, and of the
	// vertices that they read or write rows of, each with the number of the last one.
	touched map[[16]byte]int
	n       int
	mixed   bool // something else is in the batch
}

func newBatched() batched { return batched{touched: map[[16]byte]int{}} }

func (b *batched) reset() {
	clear(b.touched)
	b.mixed = false
}

// take notes what a transaction touches. It tells whether what is in the batch is none of its
// business, so that it may be judged by what is stored.
func (b *batched) take(t *graph.OnePhase) (apart bool) {
	apart = !b.mixed
	b.n++
	b.touch([16]byte(t.Txn), &apart)
	for i := range t.Part.Mutations {
		b.element(&t.Part.Mutations[i].On, &apart)
	}
	for i := range t.Part.Checks {
		b.element(&t.Part.Checks[i].On, &apart)
	}
	for i := range t.Part.Locks {
		b.touch([16]byte(t.Part.Locks[i].Vertex.ID), &apart)
	}
	for i := range t.Part.Reads {
		b.touch([16]byte(t.Part.Reads[i].Vertex), &apart)
	}
	for _, id := range t.Part.Index.Reindex {
		b.touch([16]byte(id), &apart)
	}
	for _, u := range t.Part.Index.Unlabel {
		b.touch([16]byte(u.Vertex), &apart)
	}
	return apart && !t.Part.ReadsIndex()
}

func (b *batched) element(on *graph.Element, apart *bool) {
	b.touch([16]byte(on.Vertex.ID), apart)
	if on.IsEdge() {
		b.touch([16]byte(on.Other.ID), apart)
	}
}

// touch notes an id, and whether another transaction did.
func (b *batched) touch(id [16]byte, apart *bool) {
	if n, ok := b.touched[id]; ok && n != b.n {
		*apart = false
	}
	b.touched[id] = b.n
}

// onePhases applies a command with one transaction or several. When one of them has to see what
// those before it in the command did, that is committed below the index of the command: should the
// command be applied once more after a crash, they are answered by their records.
func (a *applier) onePhases(typ commandType, body []byte, r *Result) error {
	if typ == cmdOnePhase {
		return a.oneOf(body, r)
	}
	parts, err := graph.SplitOnePhases(body)
	if r.Err = err; err != nil {
		return nil
	}
	r.Parts = make([]Result, len(parts))
	for i, p := range parts {
		r.Parts[i].Index = r.Index
		if err := a.oneOf(p, &r.Parts[i]); err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) oneOf(body []byte, r *Result) error {
	if c := a.s.creations.Read(body); c != nil {
		if done, err := a.create(c, r); done || err != nil {
			return a.wrapTxn(c.Txn, err)
		}
	}
	t, err := graph.DecodeOnePhase(body)
	if graph.IsKind(err, graph.KindUnsupported) && graph.ReasonOf(err) == "" {
		return err
	}
	if r.Err = err; err != nil {
		return nil
	}
	if err := a.alone(func() bool { return a.take(t) }); err != nil {
		return err
	}
	return a.wrapTxn(t.Txn, a.onePhase(t, r))
}

// alone makes sure that what a transaction reads is stored. take notes what it touches.
func (a *applier) alone(take func() bool) error {
	if take() {
		return nil
	}
	if err := a.commit(); err != nil {
		return err
	}
	take()
	return nil
}
