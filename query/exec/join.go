package exec

import (
	"errors"
	"slices"

	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/value"
)

// joinStep is a hash join of the rows with the vertices of a scan. It passes on every pair that may
// be equal; the filter after it decides, and reports errors of the keys if they matter.
type joinStep struct {
	flow
	op       *plan.LabelScan
	own, row []plan.Expr
	stream   *scanStep // for a first row that comes alone, which needs no table
	started  bool

	table   map[string][]any
	all     []any // vertices, for a row whose key cannot be computed
	unkeyed []any // vertices whose key cannot be computed
	writes  int   // Reader.Writes when the table was built
	repo    string
	held    int64

	follower joinFollower
}

func newJoinStep(f flow, op *plan.LabelScan) *joinStep {
	s := &joinStep{flow: f, op: op, stream: newScanStep(f, op, nil)}
	for _, k := range op.Join {
		s.own, s.row = append(s.own, k.Own), append(s.row, k.Row)
	}
	return s
}

func (s *joinStep) push(b batch) error {
	follows := s.follow()
	if first := !s.started; b.n == 1 && !follows && (first || s.writes != s.x.r.Writes) {
		s.started, s.writes, s.table = true, s.x.r.Writes, nil
		s.stream.asked = false
		return s.stream.push(b)
	}
	s.started = true
	if err := s.x.prepare(b, plan.NeedOf(append(slices.Clip(s.row), s.op.Repo)...)); err != nil {
		return err
	}
	s.begin(b, s.op.To)
	w := make(row, s.x.width)
	for i := range b.n {
		found, err := s.probe(b.load(w, i))
		for j := 0; err == nil && j < len(found); j++ {
			err = s.branch(i, found[j])
		}
		if err != nil {
			return err
		}
	}
	return s.flush()
}

// probe returns the vertices that may match a row.
func (s *joinStep) probe(w row) ([]any, error) {
	if err := s.build(w); err != nil {
		return nil, err
	}
	if s.op.Join[0].Many {
		return s.probeList(w)
	}
	key, ok, err := s.key(s.row, w)
	switch {
	case err != nil:
		return nil, err
	case !ok:
		return s.stillMatching(s.all)
	case s.follower.entered != nil:
		return s.stillMatching(s.table[key])
	case len(s.unkeyed) == 0:
		return s.table[key], nil
	}
	return slices.Concat(s.table[key], s.unkeyed), nil
}

// probeList is probe for a row that gives a list of keys.
func (s *joinStep) probeList(w row) ([]any, error) {
	defer s.x.r.Discard(s.x.r.Computed())
	values, err := s.x.values(s.row[0], w, true)
	if mistake := (*value.Error)(nil); errors.As(err, &mistake) {
		return s.stillMatching(s.all)
	}
	if err != nil {
		return nil, err
	}
	found, seen := slices.Clone(s.unkeyed), map[any]bool{}
	for _, key := range values {
		for _, v := range s.table[value.Key(key)] {
			if !seen[v] { // a vertex that was changed may be listed under two keys
				seen[v], found = true, append(found, v)
			}
		}
	}
	return s.stillMatching(found)
}

// key is empty for values with a null, which equal nothing. It is not ok if an expression fails.
func (s *joinStep) key(exprs []plan.Expr, w row) (key string, ok bool, err error) {
	defer s.x.r.Discard(s.x.r.Computed())
	values, err := s.x.evalAll(exprs, w)
	if mistake := (*value.Error)(nil); errors.As(err, &mistake) {
		return "", false, nil
	}
	if err != nil || slices.ContainsFunc(values, func(v any) bool { return v == nil }) {
		return "", true, err
	}
	return value.Key(values...), true, nil
}

// build makes the table, unless it is still right for the row.
func (s *joinStep) build(w row) error {
	var repo any
	if s.op.Repo != nil {
		var err error
		if repo, err = s.x.eval(s.op.Repo, w); err != nil {
			return err
		}
	}
	if s.table != nil && s.repo == value.Key(repo) {
		if err := s.enterChanged(); err != nil {
			return err
		}
		if s.writes == s.x.r.Writes {
			return s.x.noteScans(labelSpecs(s.op.Labels, 0))
		}
	}
	s.restartFollowing(repo)
	s.x.r.Release(s.held)
	s.table, s.all, s.unkeyed, s.held = map[string][]any{}, nil, nil, 0
	s.writes, s.repo = s.x.r.Writes, value.Key(repo)
	return newScanStep(flow{x: s.x, next: (*joinTable)(s)}, s.op, nil).push(batchOf(w))
}

// joinTable is where the scan of a joinStep leads.
type joinTable joinStep

func (t *joinTable) push(b batch) error {
	const entryBytes = 4 * value.CellBytes
	s := (*joinStep)(t)
	if err := s.x.prepare(b, plan.NeedOf(s.own...)); err != nil {
		return err
	}
	w, bytes := make(row, s.x.width), int64(0)
	for i, v := range b.of(s.op.To) {
		key, ok, err := s.key(s.own, b.load(w, i))
		inTable, inAll := s.follower.enter(v, key)
		switch {
		case err != nil:
			return err
		case inTable:
			continue
		case !ok:
			s.unkeyed = append(s.unkeyed, v)
		case key != "":
			s.table[key] = append(s.table[key], v)
		}
		if !inAll {
			s.all = append(s.all, v)
		}
		bytes += entryBytes + int64(len(key))
	}
	s.held += bytes
	return s.x.r.Charge(bytes)
}

func (t *joinTable) finish() error { return nil }
