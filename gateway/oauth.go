package gateway

import (
	"net/http"
	"strings"
)

// metadataPath is where OAuth clients, such as those of MCP, find the issuer (RFC 9728). The path
// of a resource is appended to it.
const metadataPath = "/.well-known/oauth-protected-resource"

// metadataRoutes describe the whole gateway and its MCP endpoint, if there is an issuer.
func (g *gateway) metadataRoutes() (routes []*route) {
	if g.OIDCIssuer == "" {
		return nil
	}
	for _, resource := range []string{"", "/mcp"} {
		routes = append(routes, &route{method: http.MethodGet, path: metadataPath + resource,
			access: public, serve: func(w http.ResponseWriter, r *http.Request) error {
				return writeJSON(w, http.StatusOK, map[string]any{"resource": baseURL(r) + resource,
					"resource_name": "codegraph", "authorization_servers": []string{g.OIDCIssuer},
					"bearer_methods_supported": []string{"header"}})
			}})
	}
	return routes
}

// challenge returns the WWW-Authenticate header of a 401.
func (g *gateway) challenge(r *http.Request) string {
	const challenge = `Bearer realm="codegraph"`
	if g.OIDCIssuer == "" {
		return challenge
	}
	url := baseURL(r) + metadataPath
	if r.URL.Path == "/mcp" {
		url += r.URL.Path
	}
	return challenge + `, resource_metadata="` + url + `"`
}

// baseURL returns the gateway's URL as the caller knows it. checkHost has accepted its host.
func baseURL(r *http.Request) string {
	forwarded, _, _ := strings.Cut(r.Header.Get("X-Forwarded-Proto"), ",")
	if r.TLS != nil || strings.EqualFold(forwarded, "https") {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}
