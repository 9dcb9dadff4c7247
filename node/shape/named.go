package shape

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// ShareNamed implements query.NameSharer.
func (s *Source) ShareNamed(ctx context.Context, spec *graph.ScanSpec) (
	matches []*graph.Vertex, equal int, ok bool, err error) {
	v := s.open()
	if v == nil || !v.Whole() {
		return nil, 0, false, nil
	}
	found, odd, ok := v.Search(spec)
	if !ok {
		return nil, 0, false, nil
	}
	if err := s.judge(ctx, spec, found, odd); err != nil {
		return nil, 0, false, err
	}
	total := 0
	for _, list := range found {
		if total += len(list); spec.Limit > 0 && len(list) > spec.Limit {
			return nil, 0, false, nil
		}
	}
	ids := make([]graph.VertexID, total)
	for _, list := range found {
		for i := range list {
			if list[i].Low == spec.Value {
				ids[equal] = list[i].ID
				equal++
			} else {
				total--
				ids[total] = list[i].ID
			}
		}
	}
	matches, err = s.Share(ctx, ids, false)
	return matches, equal, true, err
}
