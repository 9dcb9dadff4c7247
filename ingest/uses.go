package ingest

import (
	"path"
	"strconv"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/uses"
)

// partialTemplate is why a Vue or Svelte component is partial: its template has no edges.
const partialTemplate = "calls in the template are not read"

// sizeHash stands for the contents of a file that is not read.
func sizeHash(skip string, size int64) [16]byte {
	return hashOf([]byte(skip + "\x00" + strconv.FormatInt(size, 10)))
}

// HashedBySize reports whether a stored hash is the one that a file gets if it is not read. Earlier
// releases hashed templates and configuration that way.
func (f *File) HashedBySize(stored [16]byte) bool { return stored == sizeHash(f.Skip, f.Size) }

// keepForUses reads a template or a configuration file for the record of uses.
func (r *runner) keepForUses(i int) error {
	f, s := &r.project.Files[i], &r.states[i]
	if s.skip != "" && s.skip != SkipLanguage || !uses.Reads(f.Path, f.Size) {
		return nil
	}
	data, skip := r.project.read(f.Path)
	if skip != "" {
		s.skip = skip
		return nil
	}
	if s.hash, s.recorded = hashOf(data), true; s.kept {
		return nil
	}
	return r.contents.put(i, data)
}

// recordUses adds the record of uses to the facts of file i. If that fails, the file is skipped.
func (r *runner) recordUses(i int, facts *graph.OwnerFacts, data []byte,
	notes lang.Notes) *graph.OwnerFacts {
	f, s := &r.project.Files[i], &r.states[i]
	if !s.recorded && (s.skip != "" || f.plain()) {
		return facts
	}
	if _, err := guard(func() (lang.Result, error) {
		uses.Record(facts, f.Language, data, notes)
		return lang.Result{}, nil
	}); err != nil {
		s.skip = r.reason(i, err)
		return r.newFacts(i)
	}
	return facts
}

// unrecordedFamilies returns the languages whose uses a skipped or partial file may hide, given the
// record.
func unrecordedFamilies(file, language, reason string) graph.LanguageSet {
	switch {
	case reason == partialTemplate, reason == SkipLanguage && uses.IsTemplate(file):
		return 0
	case hidesTemplate(file, reason) && language == "":
		return graph.AllFamilies
	}
	return gapFamilies(file, language, reason)
}

// hidesTemplate reports whether a skipped file is a template that could not be recorded.
func hidesTemplate(file, reason string) bool {
	return reason != SkipBinary && reason != SkipSymlink && reason != SkipLanguage &&
		reason != SkipPointer && uses.IsTemplate(file) && path.Ext(file) != ".txt"
}
