package embedding

import (
	"slices"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/embed"
)

// Builtin identifies the model inside the binary.
func Builtin() cluster.EmbeddingModel {
	return cluster.EmbeddingModel{Spec: builtinSpec, ID: embed.BuiltinID, Dim: embed.Builtin().Dim()}
}

// Active returns the models that ingests write, the serving one first.
func Active(e cluster.Embedding) []cluster.EmbeddingModel {
	if len(e.Active) == 0 {
		return []cluster.EmbeddingModel{Builtin()}
	}
	return e.Active
}

// Known returns the active models, then the retired ones.
func Known(e cluster.Embedding) []cluster.EmbeddingModel {
	return slices.Concat(Active(e), e.Retired)
}

// ForView returns the model that covers the most revisions of a view, so that a read of the past
// uses the model of its time. The serving model wins a tie.
func ForView(e cluster.Embedding, revisions []cluster.ViewRevision) (best cluster.EmbeddingModel) {
	most := -1
	for _, m := range Known(e) {
		n := 0
		for i := range revisions {
			if revisions[i].Search.Has(m.ID) {
				n++
			}
		}
		if n > most {
			best, most = m, n
		}
	}
	return best
}
