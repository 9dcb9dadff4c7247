package shard

import "github.com/codegraphdb/codegraph/graph"

// create carries out a transaction that only makes vertices, as most do, unless something is in its
// way: then it does nothing, and the evaluation finds out what that is.
func (a *applier) create(c *graph.Creation, r *Result) (done bool, err error) {
	if a.st.kinds[graph.RowLock] != 0 || len(a.st.pending) > 0 {
		return false, nil
	}
	if err := a.alone(func() bool { return a.takeCreation(c) }); err != nil {
		return false, err
	}
	if catalog, err := a.catalog(); len(catalog) > 0 || err != nil {
		return false, err
	}
	if done, err := a.known(&c.OnePhase, c.Slots, r); done || err != nil {
		return done, err
	}
	if free, err := a.free(c.Vertices); !free || err != nil {
		return false, err
	}
	var row []byte
	for i := range c.Vertices {
		v := &c.Vertices[i]
		row = append(append(row[:0], graph.RowMade), v.ID[:]...)
		if err := a.putVersion(row, v.Value, c.Commit); err != nil {
			return false, err
		}
	}
	for n, more := 0, true; more; n++ { // value by value, so that keys ascend
		more = false
		for i := range c.Vertices {
			v := &c.Vertices[i]
			if n >= len(v.Index) {
				continue
			}
			more = true
			row = v.IndexKey(row[:0], n)
			if err := a.putVersion(row, v.Index[n].Value, c.Commit); err != nil {
				return false, err
			}
		}
	}
	r.Txn = committedAtOnce(&c.OnePhase, c.Slots)
	return true, a.setRecord(c.Txn, nil, r.Txn)
}

// takeCreation is take.
func (b *batched) takeCreation(c *graph.Creation) (apart bool) {
	apart = !b.mixed
	b.n++
	b.touch([16]byte(c.Txn), &apart)
	for i := range c.Vertices {
		b.touch([16]byte(c.Vertices[i].ID), &apart)
	}
	return apart
}

// free tells whether none of some vertices has ever been there, as far as rows tell.
func (a *applier) free(vs []graph.Created) (bool, error) {
	for i := range vs {
		if a.st.bare(vs[i].ID.Slot()) {
			continue
		}
		at, _, err := a.newest(graph.MadeRowKey(vs[i].ID))
		if err != nil || at != 0 {
			return false, err
		}
	}
	return true, nil
}
