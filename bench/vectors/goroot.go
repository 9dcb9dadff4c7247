package main

import (
	"context"
	"fmt"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/embed"
)

const (
	codeRows   = 45_000
	queryCount = 500
)

// corpus holds functions without their doc comments, and the first sentences of those comments
// without the function's name.
type corpus struct{ functions, sentences []string }

// embedGoRoot embeds a seeded sample of the functions and doc sentences of the Go distribution.
func embedGoRoot(ctx context.Context) (dataset, error) {
	root, err := exec.CommandContext(ctx, "go", "env", "GOROOT").Output()
	if err != nil {
		return dataset{}, fmt.Errorf("go env GOROOT: %w", err)
	}
	var c corpus
	tree := os.DirFS(filepath.Join(strings.TrimSpace(string(root)), "src"))
	err = fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "testdata":
			return fs.SkipDir
		case entry.IsDir() || filepath.Ext(path) != ".go":
			return ctx.Err()
		}
		return c.addFile(tree, path)
	})
	if err != nil {
		return dataset{}, err
	}
	rows, err := embedSample(ctx, c.functions, codeRows)
	if err != nil {
		return dataset{}, err
	}
	queries, err := embedSample(ctx, c.sentences, queryCount)
	return dataset{rows: rows, queries: queries}, err
}

func (c *corpus) addFile(tree fs.FS, path string) error {
	source, err := fs.ReadFile(tree, path)
	if err != nil {
		return err
	}
	const mode = parser.ParseComments | parser.SkipObjectResolution
	file, err := parser.ParseFile(token.NewFileSet(), path, source, mode)
	if err != nil || ast.IsGenerated(file) {
		return err
	}
	text := func(n ast.Node) string {
		return string(source[n.Pos()-file.FileStart : n.End()-file.FileStart])
	}
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok || f.Body == nil {
			continue
		}
		symbol := embed.Symbol{Name: f.Name.Name, Path: path, Signature: text(f.Type), Body: text(f)}
		c.functions = append(c.functions, symbol.Text())
		sentence, ok := strings.CutPrefix(new(doc.Package).Synopsis(f.Doc.Text()), f.Name.Name+" ")
		if ok && len(strings.Fields(sentence)) >= 5 {
			c.sentences = append(c.sentences, sentence)
		}
	}
	return nil
}

func embedSample(ctx context.Context, texts []string, n int) ([][]float32, error) {
	texts = slices.Compact(slices.Sorted(slices.Values(texts)))
	if len(texts) < n {
		return nil, fmt.Errorf("GOROOT yields %d distinct texts, want %d", len(texts), n)
	}
	swap := func(i, j int) { texts[i], texts[j] = texts[j], texts[i] }
	rand.New(rand.NewPCG(1, 0)).Shuffle(len(texts), swap)
	vectors, err := embed.Builtin().Embed(ctx, texts[:n])
	for _, v := range vectors {
		normalize(v)
	}
	return vectors, err
}
