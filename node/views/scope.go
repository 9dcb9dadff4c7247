package views

import "github.com/codegraphdb/codegraph/graph"

// View returns what shards need to serve the read, with its scope.
func (r *Read) View() graph.View {
	v := r.ViewInfo.View()
	v.Scope = r.Scope
	return v
}
