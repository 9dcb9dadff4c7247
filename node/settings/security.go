package settings

import (
	"fmt"
	"math"
	"net"
	"net/url"
	"path/filepath"
	"strconv"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/units"
)

// Security configures authentication, auditing and gossip encryption.
type Security struct {
	BootstrapTokenFile string
	WorkerTokenFile    string
	AuthMaxStaleness   time.Duration // zero: no limit
	OIDCIssuer         string
	OIDCAudience       string
	OIDCUserClaim      string
	OIDCGroupsClaim    string
	AuditLogFile       string
	RateLimit          float64 // zero: no limit
	GossipKeyFile      string
	SourceRoots        []string
}

var securitySettings = []Setting{
	{"auth-bootstrap-token-file", "", "file with admin tokens of at least 32 characters, one per " +
		"line; a node with this setting always requires authentication",
		str(func(o *Options) *string { return &o.BootstrapTokenFile })},
	{"auth-worker-token-file", "", "file with tokens of at least 32 characters, one per line, " +
		"that can only run ingest jobs",
		str(func(o *Options) *string { return &o.WorkerTokenFile })},
	{"auth-max-staleness", "2s", "how long a node that has lost the meta leader, and so would miss " +
		"revocations, keeps serving authenticated requests; 0 is no limit",
		func(o *Options, v string) (err error) {
			o.AuthMaxStaleness, err = units.ParseDuration(v)
			return err
		}},
	{"oidc-issuer", "", "HTTPS URL of the OpenID Connect issuer whose JWTs are accepted",
		str(func(o *Options) *string { return &o.OIDCIssuer })},
	{"oidc-audience", "", "audience that JWTs must have; required with oidc-issuer",
		str(func(o *Options) *string { return &o.OIDCAudience })},
	{"oidc-user-claim", "sub", "JWT claim whose value V names the user oidc:V",
		str(func(o *Options) *string { return &o.OIDCUserClaim })},
	{"oidc-groups-claim", "groups", "JWT claim whose values V add the grants of group:V",
		str(func(o *Options) *string { return &o.OIDCGroupsClaim })},
	{"audit-log-file", "", "file for the audit log, reopened on SIGHUP; if empty, the node's log",
		str(func(o *Options) *string { return &o.AuditLogFile })},
	{"rate-limit", "0", "requests per second that this node serves to one user, or to one address " +
		"without credentials; 0 is no limit", setRateLimit},
	{"gossip-key-file", "", "file with base64-encoded 32-byte keys, one per line; the first " +
		"encrypts gossip and all decrypt it",
		str(func(o *Options) *string { return &o.GossipKeyFile })},
	{"source-roots", "", "comma-separated directories in which `cgctl repo add` may name " +
		"repositories and credential files; if empty, any for clients on loopback, else none",
		setSourceRoots},
}

func setRateLimit(o *Options, v string) (err error) {
	o.RateLimit, err = strconv.ParseFloat(v, 64)
	if err != nil || math.IsNaN(o.RateLimit) || o.RateLimit < 0 || o.RateLimit > 1e9 {
		return fmt.Errorf("%q is not a number from 0 to 1e9", v)
	}
	return nil
}

func setSourceRoots(o *Options, v string) error {
	o.SourceRoots = splitList(v)
	for _, root := range o.SourceRoots {
		if !filepath.IsAbs(root) {
			return fmt.Errorf("%q is not an absolute path", root)
		}
	}
	return nil
}

func (s *Security) validateOIDC() error {
	const op = "settings.Options"
	if (s.OIDCIssuer == "") != (s.OIDCAudience == "") {
		return graph.Errorf(op, graph.KindInvalid, "oidc-issuer and oidc-audience must be set together")
	}
	u, err := url.Parse(s.OIDCIssuer)
	if s.OIDCIssuer != "" && (err != nil ||
		u.Scheme != "https" && (u.Scheme != "http" || !loopback(u.Hostname()))) {
		return graph.Errorf(op, graph.KindInvalid, "oidc-issuer must be an https URL")
	}
	return nil
}

// Loopback reports whether a host:port address is reachable only from its own machine.
func Loopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && loopback(host)
}
