package index

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/vector"
)

// mergedRows is the size from which a mixed segment is no longer merged with others. It limits the
// work that one small commit can cause.
const mergedRows = 1 << 14

// snapshot is the index of one shard as one view sees it. It is immutable.
type snapshot struct {
	parts   []part
	damaged int
}

// part is a segment with the rows that a snapshot sees.
type part struct {
	*segment
	live     vector.Bitmap
	embedded vector.Bitmap // live rows that have a vector
	graph    *vector.Graph
}

// loader builds one snapshot.
type loader struct {
	snapshotKey
	view      *shard.View
	reusable  []part // of other snapshots of the same shard and model, most recent first
	budget    int64
	largeRows int

	used    int64
	missing map[shard.DocumentVersion]bool // visible, and in no part yet
	out     snapshot
}

func (l *loader) overBudget() error {
	return graph.Errorf("search", graph.KindLimit, "the search index of shard %d needs more than %s",
		l.shard, graph.Size(l.budget)).WithRemedy("raise --search-cache-size or --memory-limit")
}

func (l *loader) load(ctx context.Context) (*snapshot, error) {
	docs, err := l.view.Documents(ctx)
	if err != nil {
		return nil, err
	}
	l.missing = map[shard.DocumentVersion]bool{}
	imports := map[graph.Timestamp][]shard.StoredDocument{}
	for _, d := range docs {
		imports[d.Import] = append(imports[d.Import], d)
		if d.Visible {
			l.missing[d.DocumentVersion] = true
		}
	}
	for _, id := range slices.Sorted(maps.Keys(imports)) {
		// An import that is mostly replaced is not worth its dead rows.
		all, live := rows(imports[id]), rows(l.stillMissing(imports[id]))
		if all >= l.largeRows && 2*live >= all {
			if err := l.addLarge(ctx, imports[id]); err != nil {
				return nil, err
			}
		}
	}
	l.reuseMixed(docs)
	for rest := l.stillMissing(docs); len(rest) > 0; {
		n := 0
		for size := 0; n < len(rest) && size < 2*mergedRows; n++ {
			size += rest[n].Symbols
		}
		s, err := l.buildSegment(ctx, rest[:n])
		if err != nil {
			return nil, err
		}
		l.add(s, nil)
		rest = rest[n:]
	}
	if l.used > l.budget {
		return nil, l.overBudget()
	}
	out := l.out // a copy, which does not keep the loader's reusable segments alive
	return &out, nil
}

func rows(docs []shard.StoredDocument) (n int) {
	for _, d := range docs {
		n += d.Symbols
	}
	return n
}

func (l *loader) stillMissing(docs []shard.StoredDocument) (out []shard.StoredDocument) {
	for _, d := range docs {
		if l.missing[d.DocumentVersion] {
			out = append(out, d)
		}
	}
	return out
}

// addLarge adds the segment of one large import (IX3).
func (l *loader) addLarge(ctx context.Context, docs []shard.StoredDocument) (err error) {
	var p part
	for _, old := range l.reusable {
		// An import only ever loses documents. Without a graph, dead rows change no result.
		same := len(old.files) == len(docs) || !l.graphs && len(old.files) > len(docs)
		if old.large == docs[0].Import && same && (p.segment == nil || old.graph != nil) {
			p = old
		}
	}
	if p.segment == nil {
		if p.segment, err = l.buildSegment(ctx, docs); err != nil {
			return err
		}
		p.large = docs[0].Import
	}
	if l.graphs && p.graph == nil {
		if l.used+p.bytes+vector.GraphBytes(len(p.symbols)) > l.budget {
			return l.overBudget()
		}
		if p.graph, err = p.vectors.BuildGraph(ctx); err != nil {
			return err
		}
	}
	l.add(p.segment, p.graph)
	return nil
}

// reuseMixed adds cached segments, largest first. It skips one that is mostly dead, and one that is
// no larger than all that remains after it: those are rebuilt together, which keeps the number of
// small segments logarithmic.
func (l *loader) reuseMixed(docs []shard.StoredDocument) {
	slices.SortStableFunc(l.reusable, func(a, b part) int {
		return cmp.Compare(len(b.symbols), len(a.symbols))
	})
	remaining := rows(l.stillMissing(docs))
	for _, p := range l.reusable {
		live := 0
		for _, f := range p.files {
			if l.missing[f.version] {
				live += f.to - f.from
			}
		}
		if 2*live > len(p.symbols) && (live >= mergedRows || 2*live > remaining) {
			l.add(p.segment, nil)
			remaining -= live
		}
	}
}

// add makes the missing documents of a segment live.
func (l *loader) add(s *segment, g *vector.Graph) {
	p := part{s, vector.NewBitmap(len(s.symbols)), vector.NewBitmap(len(s.symbols)), g}
	for _, f := range s.files {
		if !l.missing[f.version] {
			continue
		}
		delete(l.missing, f.version)
		if f.damaged {
			l.out.damaged++
		}
		for row := f.from; row < f.to; row++ {
			p.live.Set(row)
			if f.hasVectors {
				p.embedded.Set(row)
			}
		}
	}
	l.used += s.bytes
	if g != nil {
		l.used += g.Bytes()
	}
	l.out.parts = append(l.out.parts, p)
}

// snapshotKey identifies a snapshot.
type snapshotKey struct {
	shard  uint64
	state  shard.ImportState
	model  shardsearch.Model
	graphs bool // large segments have their graph
}
