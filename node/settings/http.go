package settings

import (
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// HTTP configures the gateway.
type HTTP struct {
	ListenHTTP              string // empty: no gateway
	HTTPChosen              bool   // listen-http was set, if only to off
	HTTPTLSCert, HTTPTLSKey string
	HTTPPlaintext           bool
	HTTPHosts, HTTPOrigins  []string

	WebhookSecretFile, WebhookTokenFile string
}

// HTTPSettings are the settings that a node shares with `codegraphd gateway`.
var HTTPSettings = []Setting{
	{"listen-http", "", "address of the HTTP API, MCP and the console; empty or off is none, " +
		"but `codegraphd dev` uses the client port + 4",
		func(o *Options, v string) error {
			if o.ListenHTTP, o.HTTPChosen = v, v != ""; v == "off" {
				o.ListenHTTP = ""
			}
			return nil
		}},
	{"http-tls-cert", "", "certificate of the HTTP port (PEM); if empty, tls-cert, except on loopback",
		str(func(o *Options) *string { return &o.HTTPTLSCert })},
	{"http-tls-key", "", "private key of http-tls-cert (PEM)",
		str(func(o *Options) *string { return &o.HTTPTLSKey })},
	{"http-tls", "auto", "auto, or off to serve plain HTTP on any address, behind a proxy that " +
		"terminates TLS", setHTTPTLS},
	{"http-hosts", "", "comma-separated names under which clients reach the HTTP port, besides " +
		"localhost, advertise-host and IP addresses; *.example.com and * are patterns",
		func(o *Options, v string) error { o.HTTPHosts = splitList(v); return nil }},
	{"http-origins", "", "comma-separated origins, such as https://tools.example.com, whose pages " +
		"may call the HTTP API", setHTTPOrigins},
	{"webhook-secret-file", "", "file with the secrets of GitHub and GitLab webhooks, one per " +
		"line; if empty, webhooks are off",
		str(func(o *Options) *string { return &o.WebhookSecretFile })},
	{"webhook-token-file", "", "file with the API token that queues the syncs of webhooks; if " +
		"empty, a node acts as itself", str(func(o *Options) *string { return &o.WebhookTokenFile })},
}

func setHTTPTLS(o *Options, v string) error {
	if o.HTTPPlaintext = v == "off"; v != "off" && v != "auto" {
		return fmt.Errorf("%q is neither auto nor off", v)
	}
	return nil
}

func setHTTPOrigins(o *Options, v string) error {
	o.HTTPOrigins = splitList(strings.ToLower(v))
	for _, origin := range o.HTTPOrigins {
		if u, err := url.Parse(origin); err != nil || u.Host == "" || u.Scheme+"://"+u.Host != origin {
			return fmt.Errorf("%q is not of the form scheme://host[:port]", origin)
		}
	}
	return nil
}

// HTTPCertificate returns the files that the HTTP port serves TLS with; empty for plain HTTP.
func (o *Options) HTTPCertificate() (cert, key string) {
	switch {
	case o.HTTPTLSCert != "":
		return o.HTTPTLSCert, o.HTTPTLSKey
	case o.HTTPPlaintext || Loopback(o.ListenHTTP):
		return "", ""
	}
	return o.TLSCert, o.TLSKey
}

// ValidateHTTP checks the settings of the gateway.
func (o *Options) ValidateHTTP() error {
	const op = "settings.Options"
	if o.ListenHTTP == "" {
		return nil
	}
	_, _, err := net.SplitHostPort(o.ListenHTTP)
	switch cert, _ := o.HTTPCertificate(); {
	case err != nil:
		return graph.Errorf(op, graph.KindInvalid, "listen-http: %w", err)
	case (o.HTTPTLSCert == "") != (o.HTTPTLSKey == ""):
		return graph.Errorf(op, graph.KindInvalid, "http-tls-cert and http-tls-key must be set together")
	case cert != "" && o.HTTPPlaintext:
		return graph.Errorf(op, graph.KindInvalid, "http-tls is off, but http-tls-cert is set")
	case cert == "" && !o.HTTPPlaintext && !o.Insecure && !Loopback(o.ListenHTTP):
		return graph.Errorf(op, graph.KindInvalid,
			"listen-http %s is not a loopback address and there is no certificate", o.ListenHTTP).
			WithRemedy("set --http-tls-cert and --http-tls-key, or --http-tls off behind a proxy")
	}
	return nil
}
