package shard

import (
	"bytes"
	"context"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard/mvcc"
)

// Watcher keeps something that follows from the rows of vertices. It is told before anybody can
// read what it is told of.
type Watcher interface {
	// Touched says that versions of rows of some vertices are about to be written.
	Touched(version graph.Timestamp, ids []graph.VertexID)
	// Drop says that all rows are about to be replaced.
	Drop()
}

// Watch makes w the only watcher. Whatever is applied without w having been told is seen by the
// views that are opened after Watch has returned.
func (s *Shard) Watch(w Watcher) {
	s.apply.Lock()
	defer s.apply.Unlock()
	s.watcher = w
}

// watched is what an applier has not told the watcher yet.
type watched struct {
	version graph.Timestamp
	ids     []graph.VertexID
}

// ofVertices are the kinds of rows that belong to a vertex.
var ofVertices = []byte{graph.RowVertex, graph.RowMade, graph.RowOut, graph.RowIn, graph.RowHalf,
	graph.RowOverlay, graph.RowDoc}

// watch takes note of a version that is written.
func (a *applier) watch(row []byte, version graph.Timestamp) {
	if a.s.watcher == nil || bytes.IndexByte(ofVertices, row[0]) < 0 {
		return
	}
	if version != a.watched.version {
		a.tell()
		a.watched.version = version
	}
	id := graph.VertexID(row[1 : 1+idLen])
	if n := len(a.watched.ids); n == 0 || a.watched.ids[n-1] != id {
		a.watched.ids = append(a.watched.ids, id)
	}
}

func (a *applier) tell() {
	if len(a.watched.ids) > 0 {
		a.s.watcher.Touched(a.watched.version, a.watched.ids)
		a.watched.ids = a.watched.ids[:0]
	}
}

// Versions passes the vertex of every stored version of a row that belongs to one.
func (v *View) Versions(ctx context.Context,
	yield func(id graph.VertexID, version graph.Timestamp)) error {
	for _, kind := range ofVertices {
		if !v.kinds[kind] {
			continue
		}
		it, err := v.rows.it.Clone(pebble.CloneOptions{IterOptions: &pebble.IterOptions{
			LowerBound: []byte{kind}, UpperBound: []byte{kind + 1}}})
		if err != nil {
			return v.wrap(err)
		}
		n := 0
		for ok := it.First(); ok; ok = it.Next() {
			if n++; n%checkEvery == 0 && ctx.Err() != nil {
				break
			}
			key, version := splitVersion(it.Key())
			yield(graph.VertexID(key[1:1+idLen]), version)
		}
		if err := it.Close(); err != nil {
			return v.wrap(err)
		}
		if err := canceled(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Sight returns what a view at v would make of versions now, without opening one.
func (s *Shard) Sight(v graph.View) (*mvcc.Sight, error) {
	cur, err := s.current("Sight")
	if err != nil {
		return nil, err
	}
	x := &mvcc.Sight{At: v.At, Known: cur.outcomes.Load(), Applied: s.summary.Load().Applied}
	x.Bring(v.Outcomes)
	return x, cur.release()
}

func newOutcomes(st *state) *mvcc.Outcomes {
	o := &mvcc.Outcomes{Watermark: st.gc.Watermark, Safepoint: st.gc.Safepoint, Pins: st.gc.Pins}
	for id, s := range st.imports {
		if s.decided != 0 {
			o.Add(id, s.decided, s.commit)
		}
	}
	return o
}
