package query

import (
	"container/list"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/query/plan"
)

const (
	mostPlans   = 1024
	longestText = 16 << 10 // of a query whose plan is kept
)

// Plans keeps the plans of queries that were asked lately, so that asking again costs neither
// parsing nor planning. All that use it must offer the same procedures. It may be used by many
// goroutines.
type Plans struct {
	mu           sync.Mutex
	all          map[planKey]*list.Element
	recent       list.List // of *kept, the last one used in front
	hits, misses uint64
}

// planKey is all that a plan depends on beside the procedures.
type planKey struct {
	text       string
	params     string // their names
	plain      bool
	local      bool
	statistics *statistics.Graph
	foreign    string // the statistics of another node, encoded
	catalog    string // encoded, if there is one
}

type kept struct {
	key planKey
	q   *plan.Query
}

// NewPlans makes an empty cache.
func NewPlans() *Plans { return &Plans{all: map[planKey]*list.Element{}} }

// Counts returns how many plans were found, and how many had to be made.
func (p *Plans) Counts() (hits, misses uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.hits, p.misses
}

// plan returns the plan of a query, from the cache if it has it.
func (e *Env) plan(text string, params map[string]Value, o plan.Options) (*plan.Query, error) {
	key := planKey{text: text, params: paramNames(params), plain: o.Plain, local: o.Local,
		statistics: o.Statistics}
	if len(o.Catalog) > 0 {
		key.catalog = string(o.Catalog.Encode())
	}
	return e.Plans.get(key, func() (*plan.Query, error) { return planWith(text, o) })
}

// localPlan returns a plan that runs more steps in parallel than q, if q begins with a large scan
// and all shards are on this node. Otherwise it returns q.
func (e *Env) localPlan(q *plan.Query, text string, params map[string]Value) *plan.Query {
	src, sharded := e.Source.(Sharded)
	if !q.Wide || q.Indexes || e.Fork == nil || !sharded ||
		slices.ContainsFunc(src.Shards(), func(s Shard) bool { return s.Remote }) {
		return q
	}
	o := e.planOptions(params)
	o.Local = true
	if local, err := e.plan(text, params, o); err == nil && local.Parallel {
		return local
	}
	return q
}

func paramNames(params map[string]Value) string {
	return strings.Join(slices.Sorted(maps.Keys(params)), "\x00")
}

// get finds a plan, or has it made. Nil keeps none.
func (p *Plans) get(key planKey, anew func() (*plan.Query, error)) (*plan.Query, error) {
	if p == nil || len(key.text)+len(key.params)+len(key.foreign) > longestText {
		return anew()
	}
	if q := p.find(key); q != nil {
		return q, nil
	}
	q, err := anew()
	if err == nil {
		p.keep(key, q)
	}
	return q, err
}

func (p *Plans) find(key planKey) *plan.Query {
	p.mu.Lock()
	defer p.mu.Unlock()
	at := p.all[key]
	if at == nil {
		p.misses++
		return nil
	}
	p.hits++
	p.recent.MoveToFront(at)
	return at.Value.(*kept).q
}

func (p *Plans) keep(key planKey, q *plan.Query) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all[key] != nil { // somebody else was faster
		return
	}
	p.all[key] = p.recent.PushFront(&kept{key, q})
	if p.recent.Len() > mostPlans {
		oldest := p.recent.Back()
		p.recent.Remove(oldest)
		delete(p.all, oldest.Value.(*kept).key)
	}
}
