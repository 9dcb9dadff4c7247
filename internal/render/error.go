package render

import (
	"errors"

	"github.com/codegraphdb/codegraph/graph"
)

// Error returns what failed, without the name of the operation, and what the user can do.
func Error(err error) (message, remedy string) {
	e, ok := errors.AsType[*graph.Error](err)
	if !ok {
		return err.Error(), ""
	}
	bare := *e
	bare.Op, bare.Remedy = "", ""
	return bare.Error(), e.Remedy
}
