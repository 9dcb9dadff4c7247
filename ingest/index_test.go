package ingest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"unicode/utf16"
	"unicode/utf8"

	scippb "github.com/scip-code/scip/bindings/go/scip"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/scip"
)

// TestIndexGolden lays indexes over the trees in testdata/scip. A transcript holds the files of the
// tree, indexes as text (see writeIndex) or as NAME.scip beside it, and what comes out: what the
// indexes say, and which lines of our own parse are gone (-) or new (+).
func TestIndexGolden(t *testing.T) {
	files, err := filepath.Glob("testdata/scip/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("transcripts: %v, %v", files, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			parts := splitArchive(string(data))
			want := parts["want"]
			delete(parts, "want")
			root, indexes := writeIndexed(t, file, parts)
			got := indexTranscript(t, root, indexes)
			if *rewrite {
				head, _, _ := strings.Cut(string(data), "-- want --\n")
				if err := os.WriteFile(file, []byte(head+"-- want --\n"+got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if got != want {
				t.Errorf("facts differ; run with -rewrite and look at the diff\n%s", firstDiff(want, got))
			}
		})
	}
}

// writeIndexed writes the files of a transcript and returns the tree and its indexes.
func writeIndexed(t *testing.T, file string, parts map[string]string) (root string,
	indexes []string) {
	t.Helper()
	dir := t.TempDir()
	tree := maps.Clone(parts)
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		if strings.HasSuffix(name, ".scip") {
			delete(tree, name)
			indexes = append(indexes, filepath.Join(dir, name))
			writeIndex(t, filepath.Join(dir, name), parts[name], parts)
		}
	}
	if real := strings.TrimSuffix(file, ".txt") + ".scip"; len(indexes) == 0 {
		indexes = append(indexes, real)
	}
	return writeTree(t, tree), indexes
}

// twoSources is a sink that keeps our parse and the indexes apart.
type twoSources struct {
	mu     sync.Mutex
	parsed map[string]*graph.OwnerFacts
	index  map[string]*graph.OwnerFacts
}

func (s *twoSources) Put(_ context.Context, f *graph.OwnerFacts) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	of := s.parsed
	if f.Source == graph.SourceSCIP {
		of = s.index
	}
	if of[f.Path] != nil {
		return fmt.Errorf("%s comes twice", f.Path)
	}
	of[f.Path] = f
	return nil
}

// runIndexed ingests a tree with its indexes.
func runIndexed(t *testing.T, root string, indexes []string, opts Options) (*twoSources, *Report) {
	t.Helper()
	p := discover(t, root)
	for _, name := range indexes {
		if err := p.AddIndex(name); err != nil {
			t.Fatal(err)
		}
	}
	s := &twoSources{parsed: map[string]*graph.OwnerFacts{}, index: map[string]*graph.OwnerFacts{}}
	opts.Repo = 7
	report, err := Run(t.Context(), p, opts, s)
	if err != nil {
		t.Fatal(err)
	}
	return s, report
}

func indexTranscript(t *testing.T, root string, indexes []string) string {
	plain, _ := runIndexed(t, root, nil, Options{})
	s, report := runIndexed(t, root, indexes, Options{})
	keys := map[graph.VertexID]string{}
	for _, of := range []map[string]*graph.OwnerFacts{s.parsed, s.index} {
		for _, f := range of {
			for _, v := range f.Vertices {
				keys[v.ID] = v.Key
			}
		}
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%d documents, %d left out, %d calls resolved\n", report.Documents,
		len(report.LeftOutList), report.Resolved)
	for _, l := range report.LeftOutList {
		fmt.Fprintf(&b, "%q: %s\n", l.Path, l.Reason)
	}
	for _, p := range slices.Sorted(maps.Keys(s.index)) {
		f := s.index[p]
		fmt.Fprintf(&b, "%q\n", p)
		for i := range f.Vertices {
			writeVertex(&b, &f.Vertices[i])
		}
		b.WriteString(strings.Join(sortedEdges(f.Edges, keys), ""))
	}
	b.WriteString(changes(transcript(plain.parsed), transcript(s.parsed)))
	return b.String()
}

// changes lists the lines that are in one text only.
func changes(before, after string) string {
	was, is := strings.Split(before, "\n"), strings.Split(after, "\n")
	var b strings.Builder
	for _, l := range was {
		if !slices.Contains(is, l) {
			b.WriteString("- " + strings.TrimSpace(l) + "\n")
		}
	}
	for _, l := range is {
		if !slices.Contains(was, l) {
			b.WriteString("+ " + strings.TrimSpace(l) + "\n")
		}
	}
	return b.String()
}

// indexWriter makes an index of a text:
//
//	tool scip-go v1                  who wrote it
//	root /path                       where
//	doc PATH utf8|utf16|utf32 [old]  a document; how it counts columns; with ranges of the old form
//	LINE WORD def|ref|import SYMBOL  an occurrence at the first WORD of a line; WORD~2 is the second
//	LINE-LINE WORD def SYMBOL        a definition that takes whole lines
//	text                             the document holds its file, as it is in the transcript
//	is KIND                          the kind of the symbol above
//	implements SYMBOL                what the symbol above implements
type indexWriter struct {
	index *scippb.Index
	doc   *scippb.Document
	lines []string // of the document's file
	old   bool
}

func writeIndex(t *testing.T, file, text string, files map[string]string) {
	t.Helper()
	w := indexWriter{index: &scippb.Index{Metadata: &scippb.Metadata{ToolInfo: &scippb.ToolInfo{}}}}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		if err := w.line(line, files); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
	data, err := proto.Marshal(w.index)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

func (w *indexWriter) line(line string, files map[string]string) error {
	word, rest, _ := strings.Cut(line, " ")
	switch word {
	case "tool":
		w.index.Metadata.ToolInfo.Name, w.index.Metadata.ToolInfo.Version, _ = strings.Cut(rest, " ")
	case "root":
		w.index.Metadata.ProjectRoot = "file://" + rest
	case "doc":
		f := strings.Fields(rest)
		w.doc = &scippb.Document{RelativePath: f[0], Language: "Test",
			PositionEncoding: map[string]scippb.PositionEncoding{"utf8": 1, "utf16": 2, "utf32": 3}[f[1]]}
		w.old, w.lines = len(f) > 2, strings.Split(files[f[0]], "\n")
		w.index.Documents = append(w.index.Documents, w.doc)
	case "text":
		w.doc.Text = strings.Join(w.lines, "\n")
	case "is":
		kind, ok := scippb.SymbolInformation_Kind_value[rest]
		if !ok {
			return errors.New("no such kind")
		}
		w.symbol().Kind = scippb.SymbolInformation_Kind(kind)
	case "implements":
		s := w.symbol()
		s.Relationships = append(s.Relationships, &scippb.Relationship{Symbol: rest,
			IsImplementation: true})
	default:
		return w.occurrence(word, rest)
	}
	return nil
}

// symbol returns what is said of the last occurrence's symbol.
func (w *indexWriter) symbol() *scippb.SymbolInformation {
	name := w.doc.Occurrences[len(w.doc.Occurrences)-1].Symbol
	for _, s := range w.doc.Symbols {
		if s.Symbol == name {
			return s
		}
	}
	s := &scippb.SymbolInformation{Symbol: name}
	w.doc.Symbols = append(w.doc.Symbols, s)
	return s
}

func (w *indexWriter) occurrence(place, rest string) error {
	first, last, whole := strings.Cut(place, "-")
	n, err := strconv.Atoi(first)
	f := strings.SplitN(rest, " ", 3)
	if err != nil || len(f) < 3 {
		return errors.New("not an occurrence")
	}
	line, word, which := w.lines[n-1], f[0], 1
	if i := strings.IndexByte(word, '~'); i > 0 {
		which, _ = strconv.Atoi(word[i+1:])
		word = word[:i]
	}
	at := -1
	for range which {
		next := strings.Index(line[at+1:], word)
		if next < 0 {
			return errors.New("the line has no such word")
		}
		at += 1 + next
	}
	o := &scippb.Occurrence{Symbol: f[2]}
	o.SymbolRoles = map[string]int32{"def": 1, "import": 2}[f[1]]
	span := []int32{int32(n - 1), w.column(line[:at]), w.column(line[:at+len(word)])}
	if w.old {
		o.Range = span
	} else {
		o.SetSourceRange(scippb.NewRangeUnchecked(span))
	}
	if whole {
		end, _ := strconv.Atoi(last)
		all := []int32{int32(n - 1), 0, int32(end - 1), w.column(w.lines[end-1])}
		if w.old {
			o.EnclosingRange = all
		} else {
			o.SetEnclosingSourceRange(scippb.NewRangeUnchecked(all))
		}
	}
	w.doc.Occurrences = append(w.doc.Occurrences, o)
	return nil
}

// column counts as the document does.
func (w *indexWriter) column(before string) int32 {
	switch w.doc.PositionEncoding {
	case scippb.PositionEncoding_UTF16CodeUnitOffsetFromLineStart:
		return int32(len(utf16.Encode([]rune(before))))
	case scippb.PositionEncoding_UTF32CodeUnitOffsetFromLineStart:
		return int32(utf8.RuneCountInString(before))
	}
	return int32(len(before))
}

// TestIndexRefused: what is no index, or was made for another tree, is refused before a run.
func TestIndexRefused(t *testing.T) {
	files := map[string]string{"a.go": "package m\n\nfunc A() {}\n"}
	p := discover(t, writeTree(t, files))
	dir := t.TempDir()
	write := func(name string, data []byte) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, data, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	whole, err := os.ReadFile("testdata/scip/scip-go.scip")
	if err != nil {
		t.Fatal(err)
	}
	other := "tool t\ndoc b.go utf8\ndoc c.go utf8\n"
	writeIndex(t, filepath.Join(dir, "other.scip"), other, files)
	writeIndex(t, filepath.Join(dir, "empty.scip"), "tool t\n", files)
	tests := []struct {
		name, want string
		kind       graph.ErrorKind
	}{
		{filepath.Join(dir, "gone"), "does not exist", graph.KindNotFound},
		{dir, "is not a regular file", graph.KindInvalid},
		{write("text", []byte("#!/bin/sh\necho hi\n")), "is not a valid SCIP index", graph.KindInvalid},
		{write("nothing", nil), "has no tool metadata", graph.KindInvalid},
		{write("cut", whole[:len(whole)/2]), "ends in the middle", graph.KindInvalid},
		{filepath.Join(dir, "other.scip"), "none of its 2 documents matches", graph.KindInvalid},
		{filepath.Join(dir, "empty.scip"), "none of its 0 documents matches", graph.KindInvalid},
	}
	for _, test := range tests {
		err := p.AddIndex(test.name)
		if !graph.IsKind(err, test.kind) || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v, want %s", filepath.Base(test.name), err, test.want)
		}
	}
}

// TestIndexRoot: an index made in a directory of the tree, or in one around it, finds its files.
func TestIndexRoot(t *testing.T) {
	const text = "package m\n\nfunc A() { A() }\n"
	root := writeTree(t, map[string]string{"sub/a.go": text, "a.go": text})
	tests := []struct{ ingested, made, path, want string }{
		{root, root, "sub/a.go", "sub/a.go"},
		{root, root + "/sub/", "a.go", "sub/a.go"},
		{root + "/sub", root, "sub/a.go", "a.go"},
		{root, "/elsewhere", "sub/a.go", "sub/a.go"},
		{root, "", "a.go", "a.go"},
	}
	for i, test := range tests {
		name := filepath.Join(t.TempDir(), "index.scip")
		writeIndex(t, name, "tool t\nroot "+test.made+"\ndoc "+test.path+
			" utf8\n3 A def t gomod m v m/A().\n3 A~2 ref t gomod m v m/A().\n",
			map[string]string{test.path: text})
		s, _ := runIndexed(t, test.ingested, []string{name}, Options{})
		if len(s.index) != 1 || s.index[test.want] == nil || len(s.index[test.want].Edges) != 1 {
			t.Errorf("%d: %+v", i, s.index)
		}
	}
}

// TestIndexChanged: whatever is changed in a file after it was indexed, its document is left out,
// and our own parse stands as if there were no index.
func TestIndexChanged(t *testing.T) {
	data, err := os.ReadFile("testdata/scip/scip-go.txt")
	if err != nil {
		t.Fatal(err)
	}
	parts := splitArchive(string(data))
	delete(parts, "want")
	const file = "stock/stock.go"
	text := parts[file]
	changes := map[string]string{
		"a line more at the top": "\n" + text,
		"a line less":            strings.Replace(text, "\n\n", "\n", 1),
		"one letter":             strings.Replace(text, "(l Ledger) Add", "(ll Ledger) Add", 1),
		"other names":            strings.ReplaceAll(text, "e", "o"),
		"cut off":                text[:len(text)/2],
		"empty":                  "",
	}
	for name, changed := range changes {
		parts[file] = changed
		root := writeTree(t, parts)
		s, report := runIndexed(t, root, []string{"testdata/scip/scip-go.scip"}, Options{})
		if report.Documents != 1 || report.LeftOut[scip.ErrChanged.Error()] != 1 ||
			s.index[file] != nil || s.index["main.go"] == nil {
			t.Errorf("%s: %d documents, left out %v", name, report.Documents, report.LeftOutList)
		}
		plain, _ := runIndexed(t, root, nil, Options{})
		own := map[string]*graph.OwnerFacts{file: s.parsed[file]}
		want := map[string]*graph.OwnerFacts{file: plain.parsed[file]}
		if got := transcript(own); got != transcript(want) {
			t.Errorf("%s: our own parse changes: %s", name, firstDiff(transcript(want), got))
		}
	}
}

// TestIndexForeign: symbols of a package that another repository owns carry this one's id, also
// where an index names them.
func TestIndexForeign(t *testing.T) {
	const file = "testdata/scip/scip-go.txt"
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	parts := splitArchive(string(data))
	delete(parts, "want")
	root, indexes := writeIndexed(t, file, parts)
	s, _ := runIndexed(t, root, indexes, Options{Foreign: func(_, pkg string) bool {
		return pkg == "example.com/shop"
	}})
	text := transcript(s.index)
	if !strings.Contains(text, "-CALLS-> gomod repo:7/example.com/shop ") ||
		!strings.Contains(text, "Field gomod repo:7/example.com/shop ") ||
		strings.Contains(text, "gomod example.com/shop ") {
		t.Error(text)
	}
}

// TestIndexText: a document that holds its file is compared with it, byte by byte.
func TestIndexText(t *testing.T) {
	files := map[string]string{"a.go": "package m // 1\n"}
	name := filepath.Join(t.TempDir(), "index.scip")
	writeIndex(t, name, "tool t\ndoc a.go utf8\ntext\n", files)
	for text, want := range map[string]int{files["a.go"]: 1, "package m // 2\n": 0} {
		_, report := runIndexed(t, writeTree(t, map[string]string{"a.go": text}), []string{name},
			Options{})
		if report.Documents != want || report.LeftOut[scip.ErrChanged.Error()] != 1-want {
			t.Errorf("%q: %d documents, left out %v", text, report.Documents, report.LeftOut)
		}
	}
}

// TestIndexDeterministic: workers, budget and the order of documents change nothing (N3, P6).
func TestIndexDeterministic(t *testing.T) {
	for _, name := range []string{"scip-python", "scip-typescript", "scip-go"} {
		file := "testdata/scip/" + name + ".txt"
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		parts := splitArchive(string(data))
		delete(parts, "want")
		root, indexes := writeIndexed(t, file, parts)
		index := filepath.Join(t.TempDir(), "reversed.scip")
		reverseDocuments(t, indexes[0], index)
		first := ""
		for _, opts := range []Options{{Workers: 1}, {Workers: 8}, {Workers: 3, MemoryBudget: 1}} {
			for _, index := range []string{indexes[0], index} {
				s, _ := runIndexed(t, root, []string{index}, opts)
				text := transcript(s.parsed) + transcript(s.index)
				if first == "" {
					first = text
				}
				if text != first {
					t.Errorf("%s, %+v: %s", name, opts, firstDiff(first, text))
				}
			}
		}
	}
}

func reverseDocuments(t *testing.T, from, to string) {
	t.Helper()
	data, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	var index scippb.Index
	if err := proto.Unmarshal(data, &index); err != nil {
		t.Fatal(err)
	}
	slices.Reverse(index.Documents)
	if data, err = proto.Marshal(&index); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(to, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestIndexUnknownEncoding reads an index whose unknown tool counts UTF-16 without saying so.
func TestIndexUnknownEncoding(t *testing.T) {
	files := map[string]string{"a.zig": "const ééé = run();\n"}
	index := filepath.Join(t.TempDir(), "index.scip")
	data, err := proto.Marshal(&scippb.Index{
		Metadata: &scippb.Metadata{ToolInfo: &scippb.ToolInfo{Name: "other"}},
		Documents: []*scippb.Document{{RelativePath: "a.zig", Occurrences: []*scippb.Occurrence{
			{Range: []int32{0, 12, 15}, Symbol: "other zig a 1 run()."},
			{Range: []int32{0, 6, 9}, Symbol: "other zig a 1 `ééé`.", SymbolRoles: 1}}}}})
	if err == nil {
		err = os.WriteFile(index, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	_, report := runIndexed(t, writeTree(t, files), []string{index}, Options{})
	if report.Documents != 1 {
		t.Errorf("left out: %v", report.LeftOutList)
	}
}
