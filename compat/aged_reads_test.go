//go:build compat && aged

package compat

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// reads returns every read command, route and tool; TestAgedCoversEverything checks that. The data
// reads must equal those of a fresh cluster. The others describe the cluster itself, so only their
// exit code or status must.
func (f *agedFixture) reads() (data, others []probe) {
	dir := func(name string) string { return filepath.Join(f.dir, name) }
	const call = `{"jsonrpc": "2.0", "id": 2, "method": "tools/call", "params": ` +
		`{"name": "relations", "arguments": {"symbol": "checkout"}}}` + "\n"
	data = slices.Concat(f.commandReads(), f.httpReads(), []probe{
		query("stored", "MATCH (a {repo: 'svc'})-[:CALLS]->(b) RETURN a.name, b.name ORDER BY a.name"),
		query("", "MATCH (n:Flaky|Team|Member) RETURN labels(n) AS l, n.ticket, n.id ORDER BY l"),
		query("Function", "CALL db.labels()"),
		query("main", "CALL cg.callers('checkout') YIELD node RETURN node.name"),
		command("using index", "explain", "MATCH (n:Note {n: 1}) RETURN n").with(varying("plan")),
		command("unused", "analyze", "dead-code", "--repo=lib", "--certain").unless(f.released, ""),
		command("tax", "analyze", "cycles", "--repo=app", "--level=file"),
		command("total_tax", "analyze", "hotspots", "--repo=app"),
		command("total_tax", "analyze", "clones", "--repo=app", "--min-lines=5"),
		command("community", "analyze", "architecture", "--repo=app"),
		command("valid", "check", dir("edited"), "--repo=lib"),
		command("", "check", dir("app"), "--repo=app"),
		command("valid", "check", dir("edited"), "--repo=lib", "--strong"),
		command("valid", "check", dir("edited"), "--repo=lib", "--as-of="+f.revisions[1].Timestamp),
		command("Seed1", "diff", f.revisions[0].Revision+"..", "--repo=lib"),
		command("checkout", "plan", "delete", "Store.Put", "--repo=lib").failing(),
		command("store.go", "plan", "move", "valid", "keys.go", "--repo=lib"),
		command("main", "plan", "change-signature", "checkout", "()"),
		command("", "repo", "audit", dir("app"), "--name=app", "--seed=1").
			refusedIf(f.released, "an earlier release"),
		text("+func ok", "", "plan", "rename", "valid", "ok", "--patch", "--dir", dir("lib"),
			"--patch-repo=lib").refusedIf(f.released, ""),
		text("checkout", "", "repo", "export", "app"),
		text("total_tax", "MATCH (f:Function {repo: 'app'}) RETURN f.name ORDER BY f.name;\n", "shell"),
		f.stdioMCP("main", call),
	})
	return data, slices.Concat([]probe{
		f.newestJob(),
		command("", "job", "list"),
		command("", "doctor"),
		text("languages", "", "version"),
		command("", "rebalance", "plan"),
		command("", "shard", "verify", "all"),
		command("", "backup", "pin", "list"),
		command("layers", "backup", "show", "--from", f.backups),
		command("", "backup", "verify", "--from", f.backups),
	}, f.clusterReads())
}

// unless expects another text if a condition holds.
func (p probe) unless(condition bool, has string) probe {
	if condition {
		p.has = has
	}
	return p
}

// refusedIf expects a failure with a text if a condition holds. It is then not compared.
func (p probe) refusedIf(condition bool, has string) probe {
	p.fails, p.incomparable = condition, condition
	return p.unless(condition, has)
}

// newestJob shows a job, whose id differs between clusters.
func (f *agedFixture) newestJob() probe {
	return probe{name: "cgctl job show", has: "svc", send: func(c *cluster, r release) (int, []byte) {
		id, _, _ := strings.Cut(f.do("job", "list", "--no-headers"), " ")
		return command("", "job", "show", id).send(c, r)
	}}
}

// text is a command that reads input or does not print JSON. Its result is a list of lines.
func text(has, input string, args ...string) probe {
	return probe{name: "cgctl " + strings.Join(args, " "), has: has,
		send: func(c *cluster, cgctl release) (int, []byte) {
			cmd := c.command(cgctl.path("bin", "cgctl"), args...)
			cmd.Stdin = strings.NewReader(input)
			out, _ := cmd.Output() // the exit code is the result
			lines, err := json.Marshal(slices.DeleteFunc(strings.Split(string(out), "\n"),
				func(line string) bool { return strings.HasPrefix(line, "# ") }))
			c.must(err)
			return cmd.ProcessState.ExitCode(), lines
		}}
}

// stdioMCP sends a request to `cgctl mcp`, and keeps its input open until it has answered.
func (f *agedFixture) stdioMCP(has, request string) probe {
	const handshake = `{"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {` +
		`"protocolVersion": "2025-06-18", "clientInfo": {"name": "aged", "version": "1"}, ` +
		`"capabilities": {}}}` + "\n" +
		`{"jsonrpc": "2.0", "method": "notifications/initialized"}` + "\n"
	return probe{name: "cgctl mcp", has: has, send: func(c *cluster, cgctl release) (int, []byte) {
		cmd := c.command(cgctl.path("bin", "cgctl"), "mcp")
		input, err := cmd.StdinPipe()
		c.must(err)
		output, err := cmd.StdoutPipe()
		c.must(err)
		c.must(cmd.Start())
		_, err = fmt.Fprint(input, handshake+request)
		c.must(err)
		var answer json.RawMessage
		answers := json.NewDecoder(output)
		c.must(answers.Decode(&answer))
		c.must(answers.Decode(&answer))
		c.must(input.Close())
		c.must(cmd.Wait())
		return 0, answer
	}}
}
