//go:build compat

package compat

import (
	"fmt"
	"slices"
)

const (
	allVertices = "MATCH (n) WHERE NOT n:ExternalSymbol AND NOT n:UnresolvedRef " +
		"RETURN n ORDER BY n.key"
	allEdges = "MATCH (a)-[e]->(b) RETURN a.key, e, b.key ORDER BY a.key, type(e), b.key"
)

// firstReads are the commands that the first release has too.
func (f *fixture) firstReads() []probe {
	oldest := f.revisions[0]
	return []probe{
		query("9007199254740993", allVertices),
		query("ABOUT", allEdges),
		query("Seed1", allVertices, "--as-of=lib@"+oldest.Revision),
		query("Seed2", allEdges, "--as-of="+f.revisions[1].Timestamp),
		query("ann", "MATCH (f:Reviewed) RETURN f.name, f.owner", "--strong"),
		query("", "MATCH (").failing(),
		command("Put saves", "symbol", "Store.Put", "--repo=lib"),
		command("", "symbol", "missing").failing(),
		command("main", "callers", "checkout"),
		command("valid", "callees", "Store.Put", "--repo=lib"),
		command("Sink", "neighbors", "Store", "--repo=lib", "--type=IMPLEMENTS"),
		command("main", "impact", "checkout"),
		command("valid", "path", "TestPut", "valid"),
		command("total_tax", "search", "total", "--mode=prefix"),
		command("app", "repo", "list"),
		command("gomod example.test/lib", "repo", "show", "lib"),
	}
}

// commandReads are the commands of the second release that read data.
func (f *fixture) commandReads() []probe {
	return append(f.firstReads(),
		query("topic", "SHOW INDEXES"),
		query("note", "SHOW CONSTRAINTS"),
		query("tax", "MATCH (n:Note {topic: 'tax'}) RETURN n.n, n.topic ORDER BY n.n"),
		query("note", "CREATE (:Note {n: 1})").failing(),
		command("s.values[key]", "symbol", "Store.Put", "--repo=lib", "--source"),
		command("checkout", "callers", "Store.Put", "--repo=lib"),
		command("checkout", "search", "receipt", "--mode=text"),
		command("Put", "search", "save a value", "--mode=semantic"),
		command("Seed1", "search", "seed store", "--as-of="+f.revisions[0].Timestamp),
		command("total_rate", "similar", "total_tax"),
		command("builtin", "model", "show"),
		command("unused", "analyze", "dead-code", "--repo=lib"),
		command("Seed2", "diff", f.revisions[0].Revision+".."+f.revisions[1].Revision, "--repo=lib"),
		command("Save", "plan", "rename", "Store.Put", "Save", "--repo=lib"),
		command("ann", "auth", "list"),
		command("ann", "auth", "token", "list"),
		command("app", "auth", "whoami").as("reader", f.reader),
		query("checkout", allVertices).as("reader", f.reader),
		command("checkout", "search", "save a value").as("reader", f.reader),
		command("", "repo", "show", "lib").as("reader", f.reader).failing(),
		query("", "CREATE (:Note)").as("reader", f.reader).failing(),
		query("", "RETURN 1").as("revoked", f.revoked).failing(),
	)
}

// httpReads are the HTTP and MCP calls of the second release that read data.
func (f *fixture) httpReads() []probe {
	const put = "symbol=Store.Put&repo=lib"
	base, head := f.revisions[0].Revision, f.revisions[1].Revision
	return []probe{
		post("9007199254740993", "/graph/query", fmt.Sprintf(`{"query": %q}`, allVertices)),
		post("Seed1", "/graph/query", fmt.Sprintf(`{"query": %q, "objects": true, "options": `+
			`{"as_of_commit": %q}}`, allEdges, base)),
		post("checkout", "/graph/query", fmt.Sprintf(`{"query": %q}`, allEdges)).as("reader", f.reader),
		get("column", "/graph/query?query=MATCH+(").failing(),
		post("using index topic", "/graph/explain",
			`{"query": "MATCH (n:Note {topic: 'tax'}) RETURN n"}`).with(varying("plan")),
		post("Put", "/graph/search", `{"text": "save a value", "explain": true, "snippet_lines": 2}`),
		get("total_tax", "/graph/symbols?text=total"),
		get("Put saves", "/graph/symbol?"+put),
		get("not_found", "/graph/symbol?symbol=missing").failing(),
		get("candidates", "/graph/symbol?symbol=Put").failing(),
		get("s.values[key]", "/graph/source?"+put),
		get("checkout", "/graph/callers?"+put),
		get("valid", "/graph/callees?"+put),
		get("CONTAINS", "/graph/neighbors?"+put),
		get("main", "/graph/impact?"+put),
		get("valid", "/graph/path?from=TestPut&to=valid"),
		get("unused", "/analyze/dead-code?repo=lib"),
		get("tax", "/analyze/cycles?repo=app&level=file"),
		get("total_tax", "/analyze/hotspots?repo=app"),
		get("total_tax", "/analyze/clones?repo=app&min_lines=5&min_similarity=0.8"),
		get("community", "/analyze/architecture?repo=app"),
		get("Seed2", "/analyze/diff?repo=lib&base="+base+"&head="+head),
		get("checkout", "/analyze/plan?refactoring=delete&"+put),
		post("Seed2", "/analyze/check",
			fmt.Sprintf(`{"repo": "lib", "base": %q, "head": %q}`, base, head)),
		get("lib", "/repositories"),
		get("app", "/repositories").as("reader", f.reader),
		post("", "/repositories/sync", `{"repo": "app"}`).as("reader", f.reader).failing(),
		get("ann", "/whoami").as("reader", f.reader),
		get("unauthorized", "/whoami").as("revoked", f.revoked).failing(),
		get("true", "/auth").as("revoked", f.revoked),
		tool("s.values[key]", "explore", `{"query": "Store.Put", "repo": "lib"}`),
		tool("checkout", "search", `{"query": "print a receipt"}`),
		tool("checkout", "search", `{"query": "save a value"}`).as("reader", f.reader),
		tool("checkout", "relations", `{"symbol": "Store.Put", "repo": "lib"}`),
		tool("TestPut", "impact", `{"symbol": "valid"}`),
		tool("Put", "find_path", `{"from": "TestPut", "to": "valid"}`),
		tool("tax", "cypher", `{"query": "MATCH (n:Note) RETURN n.n, n.topic ORDER BY n.n"}`),
		tool("lib", "overview", `{}`),
	}
}

// dataReads have the same results on every cluster that has the fixture's data.
func (f *fixture) dataReads() []probe {
	return slices.Concat(f.commandReads(), f.httpReads(), []probe{goClient("s.values[key]")})
}

// nodeState exempts what changes when a node restarts, or runs another release.
var nodeState = varying("version", "latest_version", "max_cluster_version", "disk_free_bytes",
	"disk_bytes", "applied_index", "last_index", "rows", "slots_filled",
	"nodes.replicas", "nodes.leaders") // these count a split shard until it is removed

// nodeReads are the commands of both releases that describe the cluster.
func nodeReads() []probe {
	return []probe{
		command("cluster_id", "status").with(nodeState),
		command("alive", "node", "list").with(nodeState),
		command("replicas", "shard", "list").with(nodeState),
	}
}

// clusterReads have the same results only on the cluster that the fixture was written to.
func (f *fixture) clusterReads() []probe {
	texts := rules{growing: true, unstable: []string{"description", "summary", "title",
		"instructions", "info.version", "serverInfo.version"}}
	return append(nodeReads(),
		command("max_moves", "rebalance", "status").with(nodeState),
		command("members", "upgrade", "status").with(nodeState),
		command("done", "backup", "status").with(nodeState),
		command("layers", "backup", "list", "--from", f.backups),
		get("cluster_id", "/cluster/status").with(nodeState),
		get("alive", "/cluster/nodes").with(nodeState),
		get("replicas", "/cluster/shards").with(nodeState),
		get("max_moves", "/cluster/placement").with(nodeState),
		get("tasks", "/cluster/backups").with(nodeState),
		get("jobs", "/cluster/jobs"),
		get("/api/v1/graph/query", "/openapi.json").with(texts),
		mcp("find_path", "tools/list", `{}`).with(texts),
		mcp("codegraph", "initialize", `{"protocolVersion": "2025-06-18", "capabilities": {}, `+
			`"clientInfo": {"name": "compat", "version": "1"}}`).with(texts),
	)
}
