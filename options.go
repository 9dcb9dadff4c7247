package codegraph

import (
	"crypto/tls"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph/graph"
)

// Options configure a Client. Zero values mean the defaults.
type Options struct {
	// Addresses of client ports, host:port; default 127.0.0.1:7600. One is enough: the client learns
	// where the others are, and works without them if it cannot reach them.
	Addresses []string
	// Gateway sends every request to Addresses and nowhere else; the node there forwards it. For a
	// cluster behind a load balancer, whose nodes' own addresses mean nothing here.
	Gateway bool
	// TLSCA is a PEM file with the certificates that sign the nodes. Without it, and without TLS,
	// the connection is in clear text.
	TLSCA string
	// TLSCert and TLSKey are the PEM files of a client certificate. These and TLSCA are read again
	// for each new connection.
	TLSCert, TLSKey string
	// TLS wins over TLSCA, TLSCert and TLSKey.
	TLS *tls.Config
	// AuthToken is an API token or an OIDC JWT. WithAuthToken overrides it for single calls.
	AuthToken string
	// AuthTokenFile holds the token if AuthToken is empty. Changes take effect within a second.
	AuthTokenFile string
	// AllowCleartextToken permits sending a token to a remote address without TLS.
	AllowCleartextToken bool
	// Token of an earlier session: no answer is older.
	Token uint64
	// AsOf is the moment that reads see which name none themselves; the zero AsOf is now.
	AsOf AsOf
	// RetryFor is how long a request is sent again while nodes answer that they cannot serve it
	// now; default 15 s.
	RetryFor time.Duration
	// ConnectFor is how long a request is sent again while no node can be reached; default 3 s.
	ConnectFor time.Duration
	// NoHedging never sends a read to a second node because the first is slow.
	NoHedging bool
	// NoConversations makes a gRPC call of every request, for interceptors and proxies that must see
	// each of them. Short queries take about twice as long then (C10).
	NoConversations bool
	// InFlight bounds the bytes of an import that are not acknowledged; default 24 MiB.
	InFlight int64
	// DialOptions are further ones of gRPC for each connection: interceptors, a dialer.
	DialOptions []grpc.DialOption
	// UserAgent names the program.
	UserAgent string
}

// AsOf names a moment in the past: a timestamp, as answers tell it, or an ingested commit.
type AsOf struct {
	Timestamp graph.Timestamp
	Commit    string // or a beginning of it that is not ambiguous
	Repo      string // that has the commit; empty: the only one
}

// DefaultAddress is where a node listens that was told nothing else.
const DefaultAddress = "127.0.0.1:7600"

func (o Options) withDefaults() (Options, error) {
	o.Addresses = slices.Clone(o.Addresses)
	if len(o.Addresses) == 0 {
		o.Addresses = []string{DefaultAddress}
	}
	for _, a := range o.Addresses {
		if !strings.Contains(a, ":") {
			return o, graph.Errorf("Dial", graph.KindInvalid, "address %q has no port", a).
				WithRemedy("write %s:7600", a)
		}
	}
	if o.RetryFor == 0 {
		o.RetryFor = 15 * time.Second
	}
	if o.ConnectFor == 0 {
		o.ConnectFor = 3 * time.Second
	}
	if o.InFlight == 0 {
		o.InFlight = 24 << 20
	}
	if o.UserAgent == "" {
		o.UserAgent = "codegraph-go"
	}
	return o, nil
}

// secure tells whether the client speaks TLS. If it does not, a connection that breaks at once is
// most likely to a node that does.
func (o *Options) secure() bool { return o.TLS != nil || o.TLSCA != "" || o.TLSCert != "" }
