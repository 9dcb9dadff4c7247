package tck

import (
	"fmt"
	"strconv"

	"github.com/codegraphdb/codegraph/query/value"
)

// state is the graph as side effects see it: four sets.
type state map[string]map[string]bool

// kinds are the words of the feature files.
var kinds = []string{"nodes", "relationships", "labels", "properties"}

// read asks the database for its whole graph.
func read(db Database) (state, error) {
	s := state{}
	for _, k := range kinds {
		s[k] = map[string]bool{}
	}
	for _, query := range []string{"MATCH (n) RETURN n AS x", "MATCH ()-[r]->() RETURN r AS x"} {
		result, err := db.Run(query, nil)
		if err != nil {
			return nil, fmt.Errorf("the graph cannot be read for its side effects: %w", err)
		}
		for _, r := range result.Rows {
			s.add(r[0])
		}
	}
	return s, nil
}

func (s state) add(x any) {
	id := value.Key(x)
	var properties map[string]any
	switch x := x.(type) {
	case *value.Vertex:
		s["nodes"][id] = true
		for _, l := range x.Labels {
			s["labels"][l] = true
		}
		properties = x.Properties
	case *value.Edge:
		s["relationships"][id] = true
		properties = x.Properties
	}
	for k, v := range properties {
		s["properties"][id+value.Key(k, v)] = true
	}
}

// effects counts what came and what went, by "+nodes", "-nodes" and so on. Zeros are left out.
func effects(before, after state) map[string]int {
	out := map[string]int{}
	for _, k := range kinds {
		for x := range after[k] {
			if !before[k][x] {
				out["+"+k]++
			}
		}
		for x := range before[k] {
			if !after[k][x] {
				out["-"+k]++
			}
		}
	}
	return out
}

// expectedEffects reads the table of a step.
func expectedEffects(table [][]string) (map[string]int, error) {
	out := map[string]int{}
	for _, r := range table {
		n, err := strconv.Atoi(r[1])
		if err != nil {
			return nil, fmt.Errorf("the side effect %s is no number: %w", r[0], err)
		}
		if n != 0 {
			out[r[0]] = n
		}
	}
	return out, nil
}
