package drive

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// What is asked.
const (
	Empty     = "empty call"       // a call that does nothing
	ByKey     = "vertex by key"    // its name
	Strong    = "strong by key"    // the same, linearizable
	Callers   = "names of callers" // direct ones
	Depth3    = "callers, depth 3" // how many, each once, without the vertex itself
	AnyDepth  = "callers, any depth"
	Path      = "shortest path" // how many calls from one vertex to another, -1 without any
	Prefix    = "name prefix"
	Substring = "name substring"
)

// Longest is how many calls a path may have.
const Longest = 30

// Found is how many names a search returns at most.
const Found = 50

// Vertex is a vertex of the graph that all databases have.
type Vertex struct {
	ID  int64  `json:"id"`
	Key string `json:"key"`
}

// Inputs are what questions are asked about.
type Inputs struct {
	Starts     []Vertex    `json:"starts"`
	Far        int         `json:"far"` // so many of them for AnyDepth
	Pairs      [][2]Vertex `json:"pairs"`
	Prefixes   []string    `json:"prefixes"` // in lower case, like names that are searched
	Substrings []string    `json:"substrings"`
}

// Len returns how many inputs there are for a question.
func (in *Inputs) Len(question string) int {
	switch question {
	case AnyDepth:
		return in.Far
	case Path:
		return len(in.Pairs)
	case Prefix:
		return len(in.Prefixes)
	case Substring:
		return len(in.Substrings)
	}
	return len(in.Starts)
}

// Task is one line that a driver reads.
type Task struct {
	Question string  `json:"question"`
	Clients  int     `json:"clients"`
	Seconds  float64 `json:"seconds"` // zero: ask each input once and return the answers
}

// Figures are what a driver says of a task. Times are in milliseconds.
type Figures struct {
	Ops     int      `json:"ops"`
	Rate    float64  `json:"per_second"`
	P50     float64  `json:"p50_ms"`
	P95     float64  `json:"p95_ms"`
	P99     float64  `json:"p99_ms"`
	Each    float64  `json:"us_per_found"` // of what the answers count
	Answers []string `json:"answers,omitempty"`
	Error   string   `json:"error,omitempty"`
}

// Answer is what a database says: a number, or names.
type Answer struct {
	Count int64
	Names []string
}

// text returns the answer as databases are compared by it.
func (a *Answer) text() string {
	if a.Names == nil {
		return fmt.Sprint(a.Count)
	}
	sum := sha256.Sum256([]byte(strings.Join(slices.Sorted(slices.Values(a.Names)), "\n")))
	return fmt.Sprintf("%d names, %x", len(a.Names), sum[:6])
}

func (a *Answer) size() int64 { return a.Count + int64(len(a.Names)) }

// Ask puts a question about input i to the database through the connection of a client.
type Ask func(ctx context.Context, client int, question string, i int) (Answer, error)

// ReadInputs reads the inputs from a file.
func ReadInputs(path string) (*Inputs, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	in := &Inputs{}
	return in, json.Unmarshal(b, in)
}

// Serve carries out tasks until there are no more.
func Serve(ctx context.Context, tasks io.Reader, out io.Writer, in *Inputs, ask Ask) error {
	first := map[string][]int64{} // by question: how much each answer had
	lines := bufio.NewScanner(tasks)
	for lines.Scan() {
		var t Task
		if err := json.Unmarshal(lines.Bytes(), &t); err != nil {
			return err
		}
		r := &run{Task: t, ask: ask, sizes: first[t.Question], inputs: in.Len(t.Question)}
		f, err := r.do(ctx)
		if err != nil {
			f = Figures{Error: err.Error()}
		} else if t.Seconds == 0 {
			first[t.Question] = r.sizes
		}
		if err := json.NewEncoder(out).Encode(f); err != nil {
			return err
		}
	}
	return lines.Err()
}

// run is one task under way.
type run struct {
	Task
	ask    Ask
	inputs int
	sizes  []int64

	next atomic.Int64 // number of the next operation
	last atomic.Int64 // no operation from this one on
	mu   sync.Mutex
	err  error
	took []float64 // milliseconds
	all  int64     // what the answers count, together
}

func (r *run) do(ctx context.Context) (Figures, error) {
	if r.inputs == 0 {
		return Figures{}, fmt.Errorf("%s: no inputs", r.Question)
	}
	if r.Seconds == 0 {
		return r.once(ctx)
	}
	if r.sizes == nil {
		return Figures{}, fmt.Errorf("%s is measured before it was answered", r.Question)
	}
	began := time.Now()
	end := began.Add(time.Duration(r.Seconds * float64(time.Second)))
	r.last.Store(1 << 62)
	var group sync.WaitGroup
	for client := range r.Clients {
		group.Go(func() { r.client(ctx, client, end) })
	}
	group.Wait()
	seconds := time.Since(began).Seconds()
	if r.err != nil {
		return Figures{}, r.err
	}
	slices.Sort(r.took)
	var sum float64
	for _, ms := range r.took {
		sum += ms
	}
	return Figures{Ops: len(r.took), Rate: float64(len(r.took)) / seconds,
		P50: Quantile(r.took, 0.5), P95: Quantile(r.took, 0.95), P99: Quantile(r.took, 0.99),
		Each: 1e3 * sum / float64(max(r.all, 1))}, nil
}

// once asks each input once and keeps the answers.
func (r *run) once(ctx context.Context) (f Figures, err error) {
	r.sizes = make([]int64, r.inputs)
	for i := range r.inputs {
		a, err := r.ask(ctx, 0, r.Question, i)
		if err != nil {
			return f, fmt.Errorf("%s, input %d: %w", r.Question, i, err)
		}
		r.sizes[i] = a.size()
		f.Answers = append(f.Answers, a.text())
	}
	return f, nil
}

// client asks until the time is over and the pass complete.
func (r *run) client(ctx context.Context, client int, end time.Time) {
	var took []float64
	var all int64
	var err error
	for err == nil {
		n := r.next.Add(1) - 1
		i := int(n) % r.inputs
		if i == 0 && n > 0 && !time.Now().Before(end) {
			r.last.Store(min(n, r.last.Load()))
		}
		if n >= r.last.Load() {
			break
		}
		var a Answer
		began := time.Now()
		a, err = r.ask(ctx, client, r.Question, i)
		took = append(took, time.Since(began).Seconds()*1e3)
		if size := a.size(); err == nil && size != r.sizes[i] {
			err = fmt.Errorf("%s, input %d: %d, and %d before", r.Question, i, size, r.sizes[i])
		}
		all += max(a.size(), 0)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.err = errors.Join(r.err, err)
	r.took, r.all = append(r.took, took...), r.all+all
}

// Quantile returns one of sorted numbers; zero if there is none.
func Quantile(sorted []float64, q float64) float64 {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[min(len(sorted)-1, int(q*float64(len(sorted))))]
}
