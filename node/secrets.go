package node

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/certs"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/settings"
)

// secret is the files of one setting, and how to load them.
type secret struct {
	setting string
	paths   []string
	load    func() error
	loaded  [sha256.Size]byte // hash of the content in use
	failure string            // why the current content is not in use
}

// hash covers content, because mounted secrets change by a swap of symbolic links.
func (s *secret) hash() [sha256.Size]byte {
	var all []byte
	for _, path := range s.paths {
		data, _ := os.ReadFile(path) // load reports the error
		all = append(all, data...)
	}
	return sha256.Sum256(all)
}

// secretFiles reloads secrets. One that fails to load keeps its previous value.
type secretFiles struct {
	mu  sync.Mutex
	all []*secret
}

// add loads a secret and watches it, unless its setting is empty.
func (f *secretFiles) add(setting string, load func() error, paths ...string) error {
	if paths[0] == "" {
		return nil
	}
	s := &secret{setting: setting, paths: paths, load: load}
	s.loaded, f.all = s.hash(), append(f.all, s)
	if err := load(); err != nil {
		return graph.Errorf("", graph.KindInvalid, "%s: %w", setting, err)
	}
	return nil
}

func (f *secretFiles) reload(logger *slog.Logger) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.all {
		hash := s.hash()
		if hash == s.loaded {
			s.failure = ""
		} else if err := s.load(); err == nil {
			s.loaded, s.failure = hash, ""
			logger.Info("reloaded", "setting", s.setting)
		} else if s.failure != err.Error() {
			s.failure = err.Error()
			logger.Warn("cannot reload; keeping the previous value", "setting", s.setting, "err", err)
		}
	}
}

func (f *secretFiles) failures() (out []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.all {
		if s.failure != "" {
			out = append(out, fmt.Sprintf("cannot reload %s: %s", s.setting, s.failure))
		}
	}
	return out
}

func (n *Node) watchSecrets() error {
	f, o := &n.security.files, &n.opts
	if err := f.add("certificates", n.loadTLS, o.TLSCert, o.TLSKey, o.TLSCA); err != nil {
		return err
	}
	if err := f.add("gossip-key-file", n.loadGossipKeys, o.GossipKeyFile); err != nil {
		return err
	}
	if err := f.add("auth-worker-token-file", n.loadWorkerTokens, o.WorkerTokenFile); err != nil {
		return err
	}
	return f.add("auth-bootstrap-token-file", n.loadBootstrapTokens, o.BootstrapTokenFile)
}

// Reload loads changed certificates, keys and tokens now, and reopens the audit log.
func (n *Node) Reload() {
	n.security.files.reload(n.logger)
	if err := n.security.audit.Reopen(); err != nil {
		n.logger.Warn("cannot reopen the audit log; keeping the previous file", "err", err)
	}
}

func (n *Node) loadTLS() error {
	t, err := n.opts.LoadTLS()
	if err != nil {
		return err
	}
	// A single node never verifies its own certificate, so it may run with one that peers refuse.
	alone := len(n.opts.Join) == 0 && n.opts.BootstrapExpect <= 1
	if old := n.tls.Load(); t.Fault != nil && (!alone || old != nil && old.Fault == nil) {
		return graph.Errorf("", graph.KindInvalid, "tls-cert: %w", t.Fault).
			WithRemedy("`cgctl certs node` creates a suitable certificate")
	}
	n.tls.Store(&t)
	return nil
}

func (n *Node) loadBootstrapTokens() error {
	file, err := os.ReadFile(n.opts.BootstrapTokenFile)
	if err != nil {
		return err
	}
	return n.security.guard.SetBootstrapTokens(file)
}

func (n *Node) loadWorkerTokens() error {
	file, err := os.ReadFile(n.opts.WorkerTokenFile)
	if err != nil {
		return err
	}
	return n.security.guard.SetWorkerTokens(file)
}

func (n *Node) loadGossipKeys() error {
	file, err := os.ReadFile(n.opts.GossipKeyFile)
	if err != nil {
		return err
	}
	keys, err := cluster.ParseGossipKeys(file)
	if g, open := n.gossip.(*cluster.Gossip); open && err == nil {
		return g.SetKeys(keys)
	}
	n.security.gossipKeys = keys
	return err
}

// credentials follow one of the node's TLS configurations; they are nil without certificates.
func (n *Node) credentials(use func(*settings.TLS) *tls.Config) credentials.TransportCredentials {
	if !n.opts.Secure() {
		return nil
	}
	return certs.Live(func() *tls.Config { return use(n.tls.Load()) })
}

func (n *Node) dialCredentials() credentials.TransportCredentials {
	return n.credentials(func(t *settings.TLS) *tls.Config { return t.PeerDial })
}

func (n *Node) peerCredentials() credentials.TransportCredentials {
	return n.credentials(func(t *settings.TLS) *tls.Config { return t.Peer })
}

func (n *Node) clientCredentials() credentials.TransportCredentials {
	return auth.ClientCertificates(
		n.credentials(func(t *settings.TLS) *tls.Config { return t.Client }),
		func(chain []*x509.Certificate) (bool, error) { return n.tls.Load().VerifyClient(chain) })
}

// expiredCertificate names the node's certificate or CA if clients can no longer accept it.
func (n *Node) expiredCertificate() error {
	t := n.tls.Load()
	if t.Leaf == nil {
		return nil
	}
	if err := certs.CheckDates(t.Leaf, time.Now()); err != nil || t.Fault != nil {
		return err
	}
	return certs.CheckDates(t.CA, time.Now())
}
