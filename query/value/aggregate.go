package value

import (
	"math"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Aggregate gathers the values of one group.
type Aggregate interface {
	// Add takes the arguments of the call for one row; count(*) has none. Nulls are left out. It
	// does not keep the list.
	Add(args []any) error
	// Result is the value for all rows so far.
	Result() (any, error)
}

// AggregateFunction is a function over the rows of a group.
type AggregateFunction struct {
	Name     string // as openCypher writes it; calls may use any case
	Min, Max int    // numbers of arguments; count(*) is written without
	Keeps    bool   // it holds all values that it gets
	make     func() Aggregate
}

// aggregates is never written after its making.
var aggregates = index([]AggregateFunction{
	{"count", 1, 1, false, func() Aggregate { return &count{} }},
	{"sum", 1, 1, false, func() Aggregate { return &sum{total: int64(0)} }},
	{"avg", 1, 1, false, func() Aggregate { return &average{} }},
	{"min", 1, 1, false, func() Aggregate { return &extreme{sign: -1} }},
	{"max", 1, 1, false, func() Aggregate { return &extreme{sign: 1} }},
	{"collect", 1, 1, true, func() Aggregate { return &collect{} }},
	{"stDev", 1, 1, true, func() Aggregate { return &deviation{name: "stDev", sample: 1} }},
	{"stDevP", 1, 1, true, func() Aggregate { return &deviation{name: "stDevP"} }},
	{"percentileCont", 2, 2, true, func() Aggregate { return &percentile{name: "percentileCont"} }},
	{"percentileDisc", 2, 2, true, func() Aggregate { return &percentile{name: "percentileDisc"} }},
}, func(f *AggregateFunction) string { return f.Name })

// FindAggregate finds an aggregate by its name in any case; nil if there is none.
func FindAggregate(name string) *AggregateFunction { return aggregates[strings.ToLower(name)] }

// AggregateNames lists all aggregates, sorted.
func AggregateNames() []string {
	var out []string
	for _, f := range aggregates {
		out = append(out, f.Name)
	}
	slices.Sort(out)
	return out
}

// New begins a group. With distinct, arguments that came before are left out.
func (f *AggregateFunction) New(distinct bool) Aggregate {
	if distinct {
		return &distinctValues{inner: f.make(), seen: map[string]bool{},
			vertices: map[graph.VertexID]struct{}{}}
	}
	return f.make()
}

// Split returns, for a function that does not keep its values, one for parts of the rows and one
// that makes of their results what f gives for all.
func (f *AggregateFunction) Split() (part, all *AggregateFunction) {
	switch f.Name {
	case "count":
		return f, FindAggregate("sum")
	case "avg":
		return &AggregateFunction{Name: "sumAndCount", make: func() Aggregate { return &avgPart{} }},
			&AggregateFunction{Name: "avg", make: func() Aggregate { return &avgOfParts{} }}
	}
	return f, f
}

// distinctValues passes on what it has not seen.
type distinctValues struct {
	inner    Aggregate
	seen     map[string]bool
	vertices map[graph.VertexID]struct{} // they need no key
	key      []byte                      // of the last ones
}

func (d *distinctValues) Add(args []any) error {
	if len(args) == 1 {
		if v, ok := args[0].(*Vertex); ok {
			before := len(d.vertices)
			if d.vertices[v.ID] = struct{}{}; len(d.vertices) == before {
				return nil
			}
			return d.inner.Add(args)
		}
	}
	d.key = appendKeys(d.key[:0], args)
	if d.seen[string(d.key)] {
		return nil
	}
	d.seen[string(d.key)] = true
	return d.inner.Add(args)
}

func (d *distinctValues) Result() (any, error) { return d.inner.Result() }

type count struct{ n int64 }

func (c *count) Add(args []any) error {
	if len(args) == 0 || args[0] != nil {
		c.n++
	}
	return nil
}

func (c *count) Result() (any, error) { return c.n, nil }

// sum is an integer until a float is added.
type sum struct{ total any }

func (s *sum) Add(args []any) error {
	if args[0] == nil {
		return nil
	}
	if KindOf(args[0]) == KindDuration && s.total == int64(0) {
		s.total = args[0]
		return nil
	}
	if KindOf(s.total) == KindDuration && args[0] == int64(0) { // the sum of a shard without rows
		return nil
	}
	if !isNumber(args[0]) && KindOf(args[0]) != KindDuration {
		return badArgument("sum", args[0], "numbers or durations")
	}
	total, err := Add(s.total, args[0])
	s.total = total
	return err
}

func (s *sum) Result() (any, error) { return s.total, nil }

// average is that of numbers, or of durations.
type average struct {
	total any // a float or a duration; nil before the first value
	n     int64
}

func (a *average) Add(args []any) error { return a.add(args[0], 1) }

// add adds the sum of n values.
func (a *average) add(v any, n int64) (err error) {
	switch {
	case v == nil:
		return nil
	case isNumber(v):
		v = ToFloat(v)
	case KindOf(v) != KindDuration:
		return badArgument("avg", v, "numbers or durations")
	}
	if a.total != nil {
		v, err = Add(a.total, v)
	}
	a.total, a.n = v, a.n+n
	return err
}

func (a *average) Result() (any, error) { return Arithmetic("/", a.total, a.n) }

// avgPart gives the sum and the count of its values, which avgOfParts takes.
type avgPart struct{ average }

func (a *avgPart) Result() (any, error) { return []any{a.total, a.n}, nil }

type avgOfParts struct{ average }

func (a *avgOfParts) Add(args []any) error {
	part, _ := args[0].([]any)
	if len(part) != 2 || !isNumber(part[1]) {
		return badArgument("avg", args[0], "a sum and a count from each shard")
	}
	return a.add(part[0], int64(ToFloat(part[1])))
}

// extreme is min or max, by the order of ORDER BY.
type extreme struct {
	sign int
	best any
}

func (e *extreme) Add(args []any) error {
	v := args[0]
	if v != nil && (e.best == nil || Order(v, e.best) == e.sign) {
		e.best = v
	}
	return nil
}

func (e *extreme) Result() (any, error) { return e.best, nil }

type collect struct{ items []any }

func (c *collect) Add(args []any) error {
	if args[0] != nil {
		c.items = append(c.items, args[0])
	}
	return nil
}

func (c *collect) Result() (any, error) { return append([]any{}, c.items...), nil }

// deviation keeps all numbers: two passes lose fewer digits than sums of squares.
type deviation struct {
	name    string
	sample  int // 1 for the deviation of a sample, 0 for that of a population
	numbers []float64
}

func (d *deviation) Add(args []any) error {
	if args[0] == nil {
		return nil
	}
	if !isNumber(args[0]) {
		return badArgument(d.name, args[0], "numbers")
	}
	d.numbers = append(d.numbers, ToFloat(args[0]))
	return nil
}

func (d *deviation) Result() (any, error) {
	n := len(d.numbers) - d.sample
	if n <= 0 {
		return 0.0, nil
	}
	mean := 0.0
	for _, x := range d.numbers {
		mean += x / float64(len(d.numbers))
	}
	squares := 0.0
	for _, x := range d.numbers {
		squares += (x - mean) * (x - mean)
	}
	return math.Sqrt(squares / float64(n)), nil
}
