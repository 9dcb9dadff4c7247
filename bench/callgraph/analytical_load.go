package callgraph

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"strconv"
	"strings"

	codegraph "github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// properties are the vertex properties that the peers load, with their types in Kuzu.
var properties = []struct{ name, kuzuType string }{
	{"kind", "STRING"}, {"name", "STRING"}, {"qualified_name", "STRING"}, {"key", "STRING"},
	{"path", "STRING"}, {"signature", "STRING"}, {"body_hash", "STRING"}, {"line", "INT64"},
	{"loc", "INT64"}, {"complexity", "INT64"}, {"exported", "BOOL"}, {"test", "BOOL"},
}

// peerLabels divide the vertices in the peers, because a vertex in Kuzu has exactly one label.
var peerLabels = []string{"Callable", "Other"}

// exportTables writes every vertex and every CALLS edge into dir: one CSV file per label in
// peerLabels, and one per pair of labels. A vertex's first column is a number that edges refer to.
func exportTables(ctx context.Context, c *codegraph.Client, dir string) (extent, error) {
	query := "MATCH (n) RETURN elementId(n), n:Callable"
	for _, p := range properties {
		query += ", n." + p.name
	}
	everything := &queryv1.ReadOptions{MaxRows: math.MaxInt32, MaxEdges: math.MaxInt32}
	vertices, err := queryRows(ctx, c, query, everything)
	if err != nil {
		return extent{}, fmt.Errorf("export vertices: %w", err)
	}
	calls, err := queryRows(ctx, c, "MATCH (a)-[:CALLS]->(b) RETURN elementId(a), elementId(b)",
		everything)
	if err != nil {
		return extent{}, fmt.Errorf("export calls: %w", err)
	}
	type vertex struct{ number, label string }
	byID, tables := map[string]vertex{}, map[string][][]string{}
	for i, row := range vertices {
		v := vertex{strconv.Itoa(i), "Other"}
		if row[1] == "true" {
			v.label = "Callable"
		}
		byID[row[0]] = v
		tables[v.label] = append(tables[v.label], append([]string{v.number}, row[2:]...))
	}
	for _, row := range calls {
		from, to := byID[row[0]], byID[row[1]]
		if from.label == "" || to.label == "" {
			return extent{}, fmt.Errorf("the call from %s to %s lacks a vertex", row[0], row[1])
		}
		name := from.label + to.label
		tables[name] = append(tables[name], []string{from.number, to.number})
	}
	for _, from := range peerLabels {
		for _, to := range append([]string{""}, peerLabels...) {
			rows := tables[from+to]
			err := table(csvPath(dir, from+to), len(rows), func(i int) []string { return rows[i] })
			if err != nil {
				return extent{}, err
			}
		}
	}
	return extent{len(vertices), len(calls)}, nil
}

func csvPath(dir, name string) string { return filepath.Join(dir, name+".csv") }

// loadKuzu returns the statements that load the exported tables. Kuzu indexes only primary keys.
func loadKuzu(dir string) (statements []string) {
	const options = `HEADER=false, PARALLEL=false, AUTO_DETECT=false, QUOTE='"', ESCAPE='"'`
	columns := "id INT64 PRIMARY KEY"
	for _, p := range properties {
		columns += ", " + p.name + " " + p.kuzuType
	}
	var pairs, copies []string
	for _, from := range peerLabels {
		statements = append(statements, fmt.Sprintf("CREATE NODE TABLE %s(%s)", from, columns),
			fmt.Sprintf("COPY %s FROM %q (%s)", from, csvPath(dir, from), options))
		for _, to := range peerLabels {
			pairs = append(pairs, "FROM "+from+" TO "+to)
			copies = append(copies, fmt.Sprintf("COPY CALLS FROM %q (FROM=%q, TO=%q, %s)",
				csvPath(dir, from+to), from, to, options))
		}
	}
	statements = append(statements, "CREATE REL TABLE CALLS("+strings.Join(pairs, ", ")+")")
	return append(append(statements, copies...), "CHECKPOINT")
}

// loadNeo4j returns the statements that load the exported tables and index the properties that
// queries look up, join on or compare with a range.
func loadNeo4j(dir string) (statements []string) {
	const load = "LOAD CSV FROM %q AS row CALL (row) { %s } IN TRANSACTIONS OF 20000 ROWS"
	convert := map[string]string{"INT64": "toInteger", "BOOL": "toBoolean"}
	values := "id: toInteger(row[0])"
	for i, p := range properties {
		values += fmt.Sprintf(", %s: %s(row[%d])", p.name, convert[p.kuzuType], i+1)
	}
	for _, label := range peerLabels {
		statements = append(statements,
			fmt.Sprintf(load, "file://"+csvPath(dir, label), "CREATE (:"+label+" {"+values+"})"),
			"CREATE CONSTRAINT FOR (n:"+label+") REQUIRE n.id IS UNIQUE")
	}
	for _, from := range peerLabels {
		for _, to := range peerLabels {
			statements = append(statements, fmt.Sprintf(load, "file://"+csvPath(dir, from+to),
				"MATCH (a:"+from+" {id: toInteger(row[0])}) MATCH (b:"+to+" {id: toInteger(row[1])}) "+
					"CREATE (a)-[:CALLS]->(b)"))
		}
	}
	for _, name := range []string{"name", "path", "body_hash", "loc", "complexity"} {
		statements = append(statements, "CREATE INDEX FOR (n:Callable) ON (n."+name+")")
	}
	return append(statements, "CALL db.awaitIndexes()", "CALL db.prepareForReplanning()")
}
