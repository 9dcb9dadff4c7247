package embed

import (
	"context"
	_ "embed" // for builtinFile
	"sync"

	"github.com/codegraphdb/codegraph/embed/static"
	"github.com/codegraphdb/codegraph/graph"
)

// BuiltinID is the ID of the built-in model. It ends in a hash of the table and of sample vectors,
// which TestBuiltinID recomputes.
const BuiltinID = "builtin-37f894eafa92"

//go:embed builtin.bin
var builtinFile []byte

var builtinTable = sync.OnceValues(func() (*static.Table, error) {
	return static.Parse(builtinFile)
})

// Builtin returns the model inside the binary. Its vectors are bit-identical on all architectures.
// The table is loaded by the first call of Embed.
func Builtin() Model { return builtin{} }

type builtin struct{}

func (builtin) ID() string { return BuiltinID }
func (builtin) Dim() int   { return static.Dim }

func (builtin) Embed(ctx context.Context, texts []string) ([][]float32, error) {
	table, err := builtinTable()
	if err != nil {
		return nil, errorf(graph.KindCorrupt, "built-in model: %w", err)
	}
	return embedEach(ctx, texts, static.Dim, func(text string, out []float32) {
		table.Embed(text, (*[static.Dim]float32)(out))
	})
}
