//go:build compat && aged

package compat

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// notReads are the commands and routes that change something, or use no cluster. A name covers its
// subcommands. Those that store data belong in history.
var notReads = []string{
	"cgctl ingest", "cgctl watch", "cgctl model set", "cgctl repo add", "cgctl repo delete",
	"cgctl repo sync", "cgctl job cancel", "cgctl job work",
	"cgctl auth disable", "cgctl auth enable", "cgctl auth grant", "cgctl auth revoke",
	"cgctl auth token create", "cgctl auth token revoke",
	"cgctl backup cancel", "cgctl backup create", "cgctl backup delete", "cgctl backup drill",
	"cgctl backup gc", "cgctl backup pin release", "cgctl backup schedule", "cgctl restore",
	"cgctl node decommission", "cgctl node drain", "cgctl node forget", "cgctl node undrain",
	"cgctl rebalance pause", "cgctl rebalance resume", "cgctl rebalance run", "cgctl rebalance set",
	"cgctl shard leader transfer", "cgctl shard merge", "cgctl shard move", "cgctl shard replica",
	"cgctl shard split",
	"cgctl upgrade check", "cgctl upgrade finalize", "cgctl upgrade pause", "cgctl upgrade resume",
	"cgctl upgrade rollback", "cgctl upgrade start",
	"cgctl certs", "cgctl dev", "cgctl offline",
	"/api/v1/webhooks/github", "/api/v1/webhooks/gitlab",
}

// TestAgedCoversEverything fails if a command, route or MCP tool is neither read in TestAged nor
// listed in notReads.
func TestAgedCoversEverything(t *testing.T) {
	c := startWithShards(t, 1, current)
	f := &agedFixture{fixture: &fixture{cluster: c, revisions: make([]revision, 2)}}
	data, others := f.reads()
	probes := slices.Concat(data, others)
	offered := slices.Concat(leafCommands(t), c.routes(), c.tools())
	for _, name := range offered {
		read := slices.ContainsFunc(probes, func(p probe) bool { return mentions(p.name, name) })
		if !read && !slices.ContainsFunc(notReads, func(s string) bool { return mentions(name, s) }) {
			t.Errorf("%s is missing: add it to reads, or to notReads and to history", name)
		}
	}
	for _, listed := range notReads {
		if !slices.ContainsFunc(offered, func(name string) bool { return mentions(name, listed) }) {
			t.Errorf("notReads lists %s, which does not exist", listed)
		}
	}
}

// mentions reports whether a text has a name, and not just the start of a longer word or path.
func mentions(text, name string) bool {
	_, rest, found := strings.Cut(text, name)
	return found && (rest == "" || strings.ContainsAny(rest[:1], " ?,"))
}

func leafCommands(t *testing.T) (leaves []string) {
	all := names{}
	all.addCommands(t, current, "cgctl")
	maps.DeleteFunc(all, func(name string, _ bool) bool {
		return strings.Contains(name, " --") || strings.Contains(name, ",")
	})
	sorted := slices.Sorted(maps.Keys(all))
	for i, name := range sorted {
		if i+1 == len(sorted) || !strings.HasPrefix(sorted[i+1], name+" ") {
			leaves = append(leaves, name)
		}
	}
	return leaves
}

func (c *cluster) routes() []string {
	var spec struct{ Paths map[string]any }
	_, body := c.fetch(http.MethodGet, c.HTTPAddress(0)+"/api/v1/openapi.json", "")
	c.must(json.Unmarshal(body, &spec))
	if len(spec.Paths) == 0 {
		c.t.Fatalf("there are no routes: %s", body)
	}
	return slices.Sorted(maps.Keys(spec.Paths))
}

func (c *cluster) tools() (tools []string) {
	var list struct {
		Result struct{ Tools []struct{ Name string } }
	}
	_, body := mcp("", "tools/list", `{}`).send(c, current)
	c.must(json.Unmarshal(body, &list))
	for _, tool := range list.Result.Tools {
		tools = append(tools, `{"name": "`+tool.Name+`"`)
	}
	if len(tools) == 0 {
		c.t.Fatalf("there are no tools: %s", body)
	}
	return tools
}
