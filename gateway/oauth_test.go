package gateway

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestChallengeLeadsToTheIssuer(t *testing.T) {
	const issuer = "https://login.example/tenant"
	g := offline(Options{OIDCIssuer: issuer, Hosts: []string{"graph.example"}})
	for _, c := range []struct{ url, forwarded, resource string }{
		{"http://localhost:7604/mcp", "", "http://localhost:7604/mcp"},
		{"https://graph.example/mcp", "", "https://graph.example/mcp"},
		{"http://graph.example/mcp", "https", "https://graph.example/mcp"},
		{"https://graph.example/api/v1/graph/query", "", "https://graph.example"},
	} {
		w := send(g, http.MethodPost, c.url, "{}", "Authorization", "Basic x",
			"X-Forwarded-Proto", c.forwarded)
		url, ok := strings.CutPrefix(w.Header().Get("WWW-Authenticate"),
			`Bearer realm="codegraph", resource_metadata=`)
		if w.Code != http.StatusUnauthorized || !ok {
			t.Fatalf("%s: status %d, %v", c.url, w.Code, w.Header())
		}
		var metadata struct {
			Resource string
			Servers  []string `json:"authorization_servers"`
		}
		w = send(g, http.MethodGet, strings.Trim(url, `"`), "")
		if err := json.Unmarshal(w.Body.Bytes(), &metadata); err != nil ||
			metadata.Resource != c.resource || !slices.Equal(metadata.Servers, []string{issuer}) {
			t.Errorf("%s: %s at %s: %v", c.url, w.Body, url, err)
		}
	}
}

func TestNoMetadataWithoutAnIssuer(t *testing.T) {
	g := offline(Options{})
	challenge := send(g, http.MethodPost, "/mcp", "{}", "Authorization", "Basic x").Header().
		Get("WWW-Authenticate")
	if w := send(g, http.MethodGet, metadataPath, ""); w.Code != http.StatusNotFound ||
		challenge != `Bearer realm="codegraph"` {
		t.Errorf("status %d, challenge %s", w.Code, challenge)
	}
}
