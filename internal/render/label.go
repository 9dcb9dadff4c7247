package render

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Label returns the schema's spelling of a kind, ignoring case and word separators. It keeps an
// unknown name, for the server to accept or reject.
func Label(kind string) string {
	labels := graph.LabelGroupNames()
	for _, k := range graph.Kinds {
		labels = append(labels, k.Kind.String())
	}
	bare := strings.NewReplacer("-", "", "_", "", " ", "").Replace(kind)
	for _, label := range labels {
		if strings.EqualFold(bare, label) {
			return label
		}
	}
	return kind
}
