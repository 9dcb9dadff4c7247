package ecma

import (
	"cmp"
	"slices"

	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
)

// overload reports whether a declaration of f is a signature that an implementation follows, and
// visits it if so. The symbol is the implementation; without a comment, it gets the first one of
// the signatures in doc.
func (r *resolver) overload(declaration int, f *tables.Function, doc *string) bool {
	if f == nil || len(f.Signatures) < 2 {
		return false
	}
	if tables.IsCallable(r.t.Kind(declaration)) {
		*doc = cmp.Or(*doc, r.docs[f])
		return false
	}
	if !slices.ContainsFunc(f.Signatures, func(p tables.Place) bool {
		return tables.IsCallable(p.Kind()) && p.Source.Module == r.m
	}) {
		return false
	}
	if r.docs == nil {
		r.docs = map[*tables.Function]string{}
	}
	r.docs[f] = cmp.Or(r.docs[f], *doc)
	r.signature(declaration)
	return true
}
