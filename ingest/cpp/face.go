package cpp

import (
	"bytes"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Face returns a hash of all that other files may notice of one that was scanned. Macros paste
// names together, so the words of a file do not tell which part of it others depend on.
func (a *analyzer) Face(i int) uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.byIndex[i].face
}

// faceOf hashes a file without the bodies of its functions, but for those with directives.
func faceOf(f *file, t *lang.Tree, src []byte) uint64 {
	h, from := xxhash.New(), uint32(0)
	var visit func(node int)
	visit = func(node int) {
		for c := range t.Kids(node) {
			if t.Kind(node) != lang.KFunctionDefinition || t.Field(c) != lang.FBody {
				visit(c)
			} else if t.Start(c) >= from && bytes.IndexByte(t.Bytes(c), '#') < 0 {
				fmt.Fprintf(h, "%s\x00", src[from:t.Start(c)])
				from = t.End(c)
			}
		}
	}
	visit(lang.Root)
	_, _ = h.Write(src[from:])
	fmt.Fprint(h, f.cpp)
	for i := range f.decls {
		if d := &f.decls[i]; d.name == "" && d.kind.isType() { // its place is in its key
			fmt.Fprintln(h, d.at)
		}
	}
	return h.Sum64()
}
