package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const metricsIntro = "# Metrics\n\n" +
	"Each node serves these at `/metrics` on its ops port, along with the standard `go_*` and\n" +
	"`process_*` metrics. A metric with labels appears once it has a value.\n\n" +
	"| Metric | Type | Labels | Description |\n|---|---|---|---|\n"

// metricsPage reads the definitions from the source of package node, because a scrape omits metrics
// that have no value yet. The tests in internal/manual compare the page with a running node.
func metricsPage() (string, error) {
	paths, err := filepath.Glob("node/*.go")
	if err != nil {
		return "", err
	}
	var rows []string
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return "", err
		}
		ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok {
				rows = append(rows, metricRow(call, stack[len(stack)-1]))
			}
			return true
		})
	}
	slices.Sort(rows)
	return metricsIntro + strings.Join(rows, ""), nil
}

var metricName = regexp.MustCompile(`^(codegraph|http|graph|vector|memory|active)_[a-z_]+$`)

// metricRow returns the table row for a call whose string arguments are a metric's name, help and
// labels, and "" for any other call.
func metricRow(call *ast.CallExpr, parent ast.Node) string {
	args := stringLiterals(call.Args...)
	if len(args) < 2 || !metricName.MatchString(args[0]) {
		return ""
	}
	constructors := types.ExprString(call.Fun)
	if outer, ok := parent.(*ast.CallExpr); ok {
		constructors += types.ExprString(outer.Fun)
	}
	kind := "gauge"
	if strings.HasSuffix(args[0], "_total") {
		kind = "counter"
	} else if strings.Contains(constructors, "Histogram") {
		kind = "histogram"
	}
	return fmt.Sprintf("| `%s` | %s | %s | %s |\n", args[0], kind, strings.Join(args[2:], ", "),
		tableCell(args[1]))
}

// stringLiterals returns the strings in expressions and composite literals, in source order.
func stringLiterals(exprs ...ast.Expr) (out []string) {
	for _, e := range exprs {
		switch e := e.(type) {
		case *ast.BasicLit:
			if text, err := strconv.Unquote(e.Value); err == nil {
				out = append(out, text)
			}
		case *ast.BinaryExpr:
			if parts := stringLiterals(e.X, e.Y); len(parts) > 0 {
				out = append(out, strings.Join(parts, ""))
			}
		case *ast.KeyValueExpr:
			out = append(out, stringLiterals(e.Value)...)
		case *ast.CompositeLit:
			out = append(out, stringLiterals(e.Elts...)...)
		}
	}
	return out
}
