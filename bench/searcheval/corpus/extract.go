package corpus

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
)

// Symbol is a definition. Its Body does not contain its own doc comment.
type Symbol struct {
	embed.Symbol
	Kind     graph.VertexKind
	Language string
}

// Callable reports whether s is a function, method or constructor.
func (s Symbol) Callable() bool {
	return s.Kind.Callable()
}

// skipped matches tests, copies of other projects and build output.
var skipped = regexp.MustCompile(`(^|/)(_?vendor(ed)?|third_?party|extern(als)?|node_modules|` +
	`tests?|testdata|dist|[bB]uild|min|dev|schematics)/|[_.](test|spec|min|pb)\.\w+$`)

// Extract returns the definitions below dir in a fixed order, without tests, generated code and
// vendored code.
func Extract(ctx context.Context, dir string) (_ []Symbol, err error) {
	p, err := ingest.Discover(ctx, dir, ingest.DiscoverOptions{})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, p.Close()) }()
	for i := range p.Files {
		if f := &p.Files[i]; f.Size > 400<<10 || skipped.MatchString(f.Path) {
			f.Language = "" // not parsed
		}
	}
	c := collector{root: p.Root}
	if _, err := ingest.Run(ctx, p, ingest.Options{Repo: 1}, &c); err != nil {
		return nil, err
	}
	slices.SortStableFunc(c.symbols, func(a, b Symbol) int { return cmp.Compare(a.Path, b.Path) })
	return c.symbols, nil
}

type collector struct {
	root    string
	mu      sync.Mutex
	symbols []Symbol
}

// Put implements ingest.Sink.
func (c *collector) Put(_ context.Context, f *graph.OwnerFacts) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var lines []string
	for i := range f.Vertices {
		v := &f.Vertices[i]
		if v.Kind < graph.Class || v.Kind > graph.Constant || v.Span.Line == 0 ||
			v.Flags&(graph.FlagTest|graph.FlagGenerated) != 0 {
			continue
		}
		if lines == nil {
			source, err := os.ReadFile(filepath.Join(c.root, f.Path))
			if err != nil {
				return err
			}
			lines = strings.Split(string(source), "\n")
		}
		if v.Span.EndLine < v.Span.Line || int(v.Span.EndLine) > len(lines) ||
			len(lines[v.Span.Line-1]) > 1000 { // minified
			continue
		}
		body := strings.Join(lines[v.Span.Line-1:v.Span.EndLine], "\n")
		if v.Lang == "python" && v.Doc != "" {
			body, _ = CutDocstring(body)
		}
		c.symbols = append(c.symbols, Symbol{Kind: v.Kind, Language: v.Lang, Symbol: embed.Symbol{
			Name: v.Name, Container: container(v), Path: f.Path,
			Signature: v.Signature, Doc: v.Doc, Body: body,
		}})
	}
	return nil
}

func container(v *graph.Vertex) string {
	if d := v.Symbol().Descriptors; len(d) > 1 && d[len(d)-2].Kind == graph.TypeDesc {
		return d[len(d)-2].Name
	}
	return ""
}
