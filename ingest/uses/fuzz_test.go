package uses

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// FuzzRecord reads one text as every language, template and configuration, with a definition and an
// edge at its start.
func FuzzRecord(f *testing.F) {
	for _, text := range []string{"", `"$a" '%s_b' "a/b.c#d" x["k"]`, "@a.b(c)\ndef f(g): self[h]()",
		"<a (b)=\"c\" onclick='d' {e}>{{ f }}<script>g</script><!--", "a: [b, 'c:d'] # e\n<f g=\"h\"/>",
		"%i[a] :b <<~END\nEND /c/ #[d] [e] getattr(f, g", "@if (a) @code {", "- a,\n%b= c"} {
		f.Add(text)
	}
	files := map[string]string{"a.yaml": "", "package.json": "", "a.vue": "typescript"}
	for _, extension := range []string{".html", ".svelte", ".razor", ".haml", ".jbuilder"} {
		files["b"+extension] = ""
	}
	for language := range maps.Keys(dialects) {
		files[language] = language
	}
	f.Fuzz(func(t *testing.T, text string) {
		lines := strings.Split(text, "\n")
		for file, language := range files {
			v := graph.Vertex{ID: graph.IDOf("f"), Kind: graph.Method, Name: "f", Flags: graph.FlagTest,
				Span: graph.Span{Line: 1, Column: 1, EndLine: 2}}
			facts := &graph.OwnerFacts{Repo: 1, Path: file, Vertices: []graph.Vertex{{}, v}}
			for _, typ := range []graph.EdgeType{graph.References, graph.Instantiates} {
				facts.Edges = append(facts.Edges, graph.Edge{Src: v.ID, Type: typ, DstKey: "T#", Count: 1,
					Sites: []graph.Site{{Column: 1}}})
			}
			Record(facts, language, []byte(text), lang.Notes{})
			for _, e := range facts.Edges[2:] {
				o, ok := usage.ParseOrigin(e.DstKey)
				if !ok || o.Path != file || slices.ContainsFunc(e.Sites, func(s graph.Site) bool {
					return int(s.Line) >= len(lines) || int(s.Column) > len(lines[s.Line])+1
				}) {
					t.Errorf("%s: the entry %+v is not in the file", file, e)
				}
			}
		}
	})
}
