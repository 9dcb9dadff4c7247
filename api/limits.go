package api

import (
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

const (
	// maxParameterDepth is well below the depth at which protobuf refuses to decode a message.
	maxParameterDepth = 1000
	// maxUncheckedBytes is the size up to which a request is decoded by generated code, which has no
	// limit on nesting. A larger one could overflow the stack.
	maxUncheckedBytes = 256 << 10
	// maxErrorText keeps a status within the metadata size that stock gRPC clients accept.
	maxErrorText = 1024
)

// CheckParameters refuses query parameters whose lists and maps nest more than 1,000 levels deep.
func CheckParameters(parameters map[string]*queryv1.Value) error {
	for name, v := range parameters {
		if deeperThan(maxParameterDepth, v) {
			return graph.Errorf("query.Execute", graph.KindInvalid,
				"parameter $%.100s is nested more than %d levels deep", name, maxParameterDepth).
				WithRemedy("flatten the value")
		}
	}
	return nil
}

func deeperThan(levels int, v *queryv1.Value) bool {
	if levels == 0 {
		return v.GetListValue() != nil || v.GetMapValue() != nil
	}
	for _, element := range v.GetListValue().GetValues() {
		if deeperThan(levels-1, element) {
			return true
		}
	}
	for _, element := range v.GetMapValue().GetEntries() {
		if deeperThan(levels-1, element) {
			return true
		}
	}
	return false
}

// errorText prepares a part of an error, which may echo a request, for the wire.
func errorText(text string) string {
	return safetext.Clip(safetext.RedactURLs(text), maxErrorText)
}
