//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestGatewayClients uses the gateway with outside clients, which `make e2e-gateway` installs.
func TestGatewayClients(t *testing.T) {
	w := newWeb(t, 3)
	var hub strings.Builder
	hub.WriteString("package hub\n\nfunc Hub() {}\n")
	for i := range 5000 {
		fmt.Fprintf(&hub, "\nfunc Caller%d() { Hub() }\n", i)
	}
	w.write("hub/hub.go", hub.String())
	w.ingest("hub")
	w.tool(w.as("admin", "ingest", "..", "--name", "codegraph")...)
	screenshots := checked(filepath.Abs("../bin/screenshots"))(t)
	must(t, os.MkdirAll(screenshots, 0o750))
	console := checked(filepath.Abs("../gateway/console/test"))(t)

	client := func(name, want string, command ...string) {
		t.Run(name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
			cmd.Dir = t.TempDir()
			out, err := cmd.CombinedOutput()
			if t.Logf("%s", out); err != nil || !strings.Contains(string(out), want) {
				t.Errorf("want %q in the output; error: %v", want, err)
			}
		})
	}
	client("curl", `"rows":[["Put",7]]`, "curl", "-sS", "--noproxy", "*", w.url+"/api/v1/graph/query",
		"-H", "Authorization: Bearer "+w.token("reader"),
		"-d", `{"query": "MATCH (m:Method) RETURN m.name, m.line"}`)
	client("mcp", "", append([]string{"node", console + "/mcp.mjs", w.url + "/mcp", w.token("writer"),
		filepath.Join(programs, "cgctl")}, w.as("writer", "mcp")...)...)
	client("browser", "", "node", console+"/browser.mjs", w.url, w.token("admin"), screenshots)
	// Only an admin may name a source, so a writer's token keeps workers from fetching random URLs.
	schemathesis := func(user string, selection ...string) {
		client("schemathesis "+user, "No issues found", append([]string{os.Getenv("SCHEMATHESIS"), "run",
			w.url + "/api/v1/openapi.json", "-H", "Authorization: Bearer " + w.token(user),
			"--checks=not_a_server_error,status_code_conformance,content_type_conformance," +
				"response_headers_conformance,response_schema_conformance,unsupported_method,ignored_auth",
			"--phases=examples,coverage,fuzzing", "--max-examples=10", "--seed=1", "--warnings=off",
			"--generation-database=none", "--suppress-health-check=all"}, selection...)...)
	}
	schemathesis("writer")
	schemathesis("admin", "--include-path-regex=/cluster/")
}
