package gateway

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// checkHost stops DNS rebinding, in which a web page points its own name at this address. That
// needs a name, so IP addresses are safe.
func (g *gateway) checkHost(hostPort string) error {
	host := strings.TrimSuffix(strings.ToLower((&url.URL{Host: hostPort}).Hostname()), ".")
	accepts := func(pattern string) bool {
		suffix, wildcard := strings.CutPrefix(strings.ToLower(pattern), "*")
		return host == suffix || wildcard && strings.HasSuffix(host, suffix)
	}
	if host == "localhost" || net.ParseIP(host) != nil || slices.ContainsFunc(g.Hosts, accepts) {
		return nil
	}
	return graph.Errorf(op, graph.KindForbidden, "host %.100q is not allowed", host).
		WithRemedy("add it to --http-hosts")
}

// checkOrigin refuses requests that a page of another origin makes. Links to the console work.
func (g *gateway) checkOrigin(out http.Header, r *http.Request, rt *route) error {
	origin := r.Header.Get("Origin")
	out.Add("Vary", "Origin")
	if origin == "" { // images and links have no Origin header
		site := r.Header.Get("Sec-Fetch-Site")
		if site != "cross-site" && site != "same-site" || rt != nil && rt.access == public {
			return nil
		}
	} else if slices.Contains(g.Origins, origin) {
		out.Set("Access-Control-Allow-Origin", origin)
		out.Set("Access-Control-Expose-Headers", "Retry-After, WWW-Authenticate")
		return nil
	} else if u, err := url.Parse(origin); err == nil && strings.EqualFold(u.Host, r.Host) {
		return nil
	}
	return graph.Errorf(op, graph.KindForbidden, "requests from other origins are not allowed").
		WithRemedy("add the origin to --http-origins")
}
