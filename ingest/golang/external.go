package golang

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// stdRoots are the first elements of the standard library's import paths.
var stdRoots = lang.WordSet(`archive bufio builtin bytes cmp compress container context crypto
	database debug embed encoding errors expvar flag fmt go hash html image index internal io iter log
	maps math mime net os path plugin reflect regexp runtime simd slices sort strconv strings structs
	sync syscall testing text time unicode unique unsafe weak`)

// isExternal reports whether an import path that the tree does not have belongs to another module.
// A missing package of the importing module, such as generated code that is ignored, does not.
func isExternal(u *lang.Unit, p string) bool {
	for end := len(p); end >= 0; end = strings.LastIndexByte(p[:end], '/') {
		if _, required := slices.BinarySearch(u.Requires, p[:end]); required {
			return true
		}
		if p[:end] == u.Name {
			return false
		}
	}
	first, _, _ := strings.Cut(p, "/")
	return stdRoots[first] || strings.Contains(first, ".")
}
