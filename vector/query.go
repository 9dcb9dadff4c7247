package vector

import "github.com/codegraphdb/codegraph/vector/kernel"

// Query is a vector prepared for searching. It is immutable and safe for concurrent use.
type Query struct {
	dim int
	point
	estimator
}

// NewQuery prepares the codes of a vector, as returned by Quantize or Segment.Row.
func NewQuery(codes []int8) (*Query, error) {
	if err := checkDim(len(codes)); err != nil {
		return nil, err
	}
	q := &Query{dim: len(codes)}
	q.codes = make([]int8, roundUp(q.dim, kernel.Align))
	q.inverse = loadCodes(q.codes, codes)
	q.prepare(q.codes, make([]int32, codeBits(q.dim)))
	return q, nil
}
