package vector

import (
	"math"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

const (
	// entryPoints is the number of rows that a walk starts from.
	entryPoints = 8
	// stepRows is the number of rows gathered before scoring, so that their cache misses overlap.
	stepRows = 24
	// walkWidth is the least number of best rows that a search keeps, at DefaultEffort.
	walkWidth = 128
	// walkSlack is how much farther than the worst kept row, in thousandths of its cosine
	// distance, a row may be and still be expanded, at DefaultEffort.
	walkSlack = 120
	// A walk gives way to the scan after scoring one row in visitCost, or minVisits if that is
	// more: by then it has cost about as much as the scan.
	visitCost = 16
	minVisits = 4096
	// A filter that allows fewer than one row in selectiveFilter is answered by the scan.
	selectiveFilter = 4
)

// walkLimits says when a walk ends.
type walkLimits struct {
	width  int // rows kept
	slack  int // see walkSlack
	visits int // rows scored before giving up
}

// walker is the scratch space of a best-first walk through a graph.
type walker struct {
	top       topK
	frontier  frontier
	expanded  []candidate
	seen      Bitmap   // empty between walks
	visited   []uint32 // the rows in seen
	scores    []int32
	entries   shortlist
	estimates [kernel.BlockRows]int16
}

// search leaves the best allowed rows of p in w.top, or returns false if p must be scanned.
func (w *walker) search(q *Query, p *Part, allowed int, o Options) bool {
	rows := p.Segment.Len()
	if allowed < rows/selectiveFilter {
		return false
	}
	limits := walkLimits{
		width:  max(o.K, walkWidth*o.Effort/DefaultEffort),
		slack:  walkSlack * o.Effort / DefaultEffort,
		visits: max(rows/visitCost, minVisits),
	}
	if !w.walk(q, p, limits) {
		return false
	}
	w.top.reset(o.K)
	for _, c := range w.expanded {
		for row := c.row(); c.score() >= w.top.floor; {
			if p.allows(row) {
				w.top.offer(ranked{key: p.Segment.keys[row], score: c.score(), row: row})
			}
			if row = p.Graph.node(row).duplicate(); row == 0 {
				break
			}
		}
	}
	return len(w.top.heap) == o.K
}

// walk expands the best unexpanded row until none is within the slack of the kept rows, and lists
// those rows in w.expanded. It passes through disallowed rows. It reports whether it finished.
func (w *walker) walk(q *Query, p *Part, limits walkLimits) bool {
	g := p.Graph
	w.top.reset(limits.width)
	w.frontier, w.expanded, w.visited = w.frontier[:0], w.expanded[:0], w.visited[:0]
	w.seen = resize(w.seen, len(g.linked))
	defer w.forget()
	w.enter(q, g)

	threshold := int32(math.MinInt32)
	for scored := 0; scored <= limits.visits; {
		rows := w.visited[scored:]
		scored = len(w.visited)
		w.scores = resize(w.scores, len(rows))
		for i, score := range g.segment.scoreRows(w.scores, q.point, rows) {
			if score < threshold {
				continue
			}
			g.prefetch(rows[i])
			w.frontier.push(newCandidate(score, rows[i]))
			if score > w.top.floor && p.allows(rows[i]) {
				w.top.offer(ranked{score: score})
				floor := int64(max(w.top.floor, -ScoreOne))
				threshold = int32(floor - (ScoreOne-floor)*int64(limits.slack)/1000)
			}
		}
		if !w.canExpand(threshold) {
			return true
		}
		for len(w.visited) < scored+stepRows && w.canExpand(threshold) {
			next := w.frontier.pop()
			w.expanded = append(w.expanded, next)
			w.visit(g.node(next.row()).neighbors()...)
		}
	}
	return false
}

func (w *walker) canExpand(threshold int32) bool {
	return len(w.frontier) > 0 && w.frontier[0].score() >= threshold
}

// enter visits the most promising rows of a sample. It replaces the upper layers of HNSW.
func (w *walker) enter(q *Query, g *Graph) {
	w.entries.reset(&q.estimator, entryPoints)
	sample := Part{Segment: g.segment, Allow: g.linked}
	for block := 0; block < len(g.linked); block += g.entryStride() {
		w.entries.scan(&q.estimator, &sample, block, w.estimates[:])
	}
	for _, entry := range w.entries.entries {
		if entry.estimate >= w.entries.bound() {
			w.visit(entry.row)
		}
	}
}

// visit appends the unseen rows to w.visited, without a branch per row.
func (w *walker) visit(rows ...uint32) {
	n := len(w.visited)
	visited, seen := append(w.visited, rows...), w.seen
	for _, row := range rows {
		word := seen[row>>6]
		seen[row>>6] = word | 1<<(row&63)
		visited[n] = row
		n += int(^word >> (row & 63) & 1)
	}
	w.visited = visited[:n]
}

func (w *walker) forget() {
	for _, row := range w.visited {
		w.seen[row>>6] = 0
	}
}
