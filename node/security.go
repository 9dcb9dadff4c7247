package node

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/settings"
)

// expiryWarning is how long before a certificate expires status warns of it.
const expiryWarning = 14 * 24 * time.Hour

// security is what guards the client port.
type security struct {
	guard      *auth.Guard
	audit      *auth.Audit
	owners     auth.Owners
	files      secretFiles
	gossipKeys [][]byte                  // at the start
	leaderSeen atomic.Pointer[time.Time] // when the meta group last had a leader
}

func (n *Node) openSecurity() (err error) {
	s, o := &n.security, &n.opts
	if s.audit, err = auth.OpenAudit(o.AuditLogFile, n.logger); err != nil {
		return err
	}
	opts := auth.Options{State: n.meta.state, CatchUp: n.waitReadIndex, Stale: n.staleAccess,
		Now: o.Host.Clock(), Audit: s.audit, RateLimit: o.RateLimit, SourceRoots: o.SourceRoots,
		Certificates: o.Secure()}
	if o.OIDCIssuer != "" {
		opts.OIDC = &auth.OIDC{Issuer: o.OIDCIssuer, Audience: o.OIDCAudience,
			UserClaim: o.OIDCUserClaim, GroupsClaim: o.OIDCGroupsClaim, Logger: n.logger}
	}
	s.guard = auth.NewGuard(opts)
	s.leaderSeen.Store(new(time.Now()))
	return n.watchSecrets()
}

// WorkerToken returns the token with which this node's own workers authenticate to it.
func (n *Node) WorkerToken() string { return n.security.guard.WorkerToken() }

// staleAccess fails while this node may have missed a revocation.
func (n *Node) staleAccess() error {
	limit := n.opts.AuthMaxStaleness
	if limit == 0 || time.Since(*n.security.leaderSeen.Load()) < limit ||
		n.meta.running() && n.meta.leader() != "" {
		return nil
	}
	return graph.Errorf("auth", graph.KindUnavailable,
		"this node has lost the meta leader and cannot check credentials").
		WithRemedy("use another node, or see --auth-max-staleness")
}

// runSecurity tracks the contact with the meta leader, and reloads the files that change.
func (n *Node) runSecurity(ctx context.Context) {
	contact, files := time.NewTicker(250*time.Millisecond), time.NewTicker(time.Second)
	defer contact.Stop()
	defer files.Stop()
	for warned := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-files.C:
			n.security.files.reload(n.logger)
		case <-contact.C:
			if n.meta.running() && n.meta.leader() != "" {
				n.security.leaderSeen.Store(new(time.Now()))
			}
		}
		if !warned && n.current.Load() {
			warned = true
			for _, w := range n.securityWarnings() {
				n.logger.Warn(w)
			}
		}
	}
}

// securityWarnings lists risks that do not stop the cluster from working.
func (n *Node) securityWarnings() (out []string) {
	exposed := !n.opts.LocalClientsOnly() || slices.ContainsFunc(n.meta.state.Snapshot().Nodes(),
		func(other cluster.Node) bool { return !settings.Loopback(other.ClientAddr) })
	exposed = exposed || n.opts.ListenHTTP != "" && !settings.Loopback(n.opts.ListenHTTP)
	if exposed && n.current.Load() && !n.security.guard.Enforced() {
		out = append(out, "authentication is off and a node listens beyond loopback: anyone who can "+
			"connect has full access; run `cgctl auth enable`")
	}
	if n.current.Load() {
		out = append(out, n.security.guard.LockoutWarnings()...)
	}
	if n.opts.GossipKeyFile == "" && !settings.Loopback(n.opts.ListenGossip) {
		out = append(out, "gossip is not encrypted; set --gossip-key-file on every node")
	}
	t := n.tls.Load()
	if t.Fault != nil {
		out = append(out, fmt.Sprintf("tls-cert: %v; other nodes cannot join this one", t.Fault))
	}
	for _, c := range []*x509.Certificate{t.Leaf, t.CA} {
		if c != nil && time.Until(c.NotAfter) < expiryWarning {
			out = append(out, fmt.Sprintf("the certificate of %q is valid only until %s; renew it",
				c.Subject.CommonName, c.NotAfter.UTC().Format(time.RFC3339)))
		}
	}
	return append(out, n.security.files.failures()...)
}

// guardedStream passes the messages of a stream through the policy of its method.
type guardedStream struct {
	grpc.ServerStream
	ctx context.Context
}

// Context implements grpc.ServerStream.
func (s *guardedStream) Context() context.Context { return s.ctx }

// RecvMsg implements grpc.ServerStream.
func (s *guardedStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	return auth.Check(s.ctx, m)
}

// SendMsg implements grpc.ServerStream.
func (s *guardedStream) SendMsg(m any) error {
	if err := auth.Revoked(s.ctx); err != nil {
		return err
	}
	return s.ServerStream.SendMsg(m)
}

var (
	figAuthEnforced = gauge("codegraph_auth_enforced", "1 if this node requires authentication.")
	figAnonymous    = counter("codegraph_auth_anonymous_requests_total",
		"Requests without valid credentials, except health checks.")
	figDenied = counter("codegraph_auth_denied_requests_total",
		"Requests refused for their credentials or grants.")
	figCertExpiry = gauge("codegraph_certificate_expiry_timestamp_seconds",
		"When the node's certificate, or its CA, expires; absent without TLS.", "certificate")
	figReloadFailures = gauge("codegraph_secret_reload_failures",
		"Certificate, key or token files whose current content could not be loaded.")
)

// securityCollector exports the metrics of authentication and certificates.
type securityCollector struct{ node *Node }

// Describe implements prometheus.Collector.
func (c securityCollector) Describe(ch chan<- *prometheus.Desc) {
	prometheus.DescribeByCollect(c, ch)
}

// Collect implements prometheus.Collector.
func (c securityCollector) Collect(ch chan<- prometheus.Metric) {
	send := func(f figure, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(f.desc, f.kind, v, labels...)
	}
	s := &c.node.security
	send(figAuthEnforced, truth(s.guard.Enforced()))
	send(figAnonymous, float64(s.guard.Anonymous.Load()))
	send(figDenied, float64(s.guard.Denied.Load()))
	send(figReloadFailures, float64(len(s.files.failures())))
	if t := c.node.tls.Load(); t.Leaf != nil {
		send(figCertExpiry, float64(t.Leaf.NotAfter.Unix()), "node")
		send(figCertExpiry, float64(t.CA.NotAfter.Unix()), "ca")
	}
}
