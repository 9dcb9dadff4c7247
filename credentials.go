package codegraph

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"github.com/codegraphdb/codegraph/api"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/certs"
)

const (
	authorization = "authorization"
	rereadToken   = time.Second
)

// WithAuthToken returns a context whose calls authenticate with an API token or a JWT instead of
// the client's own credentials. One Client can thus act for many users. An empty token is invalid:
// it never falls back to the client's credentials.
func WithAuthToken(ctx context.Context, token string) context.Context {
	md, ok := metadata.FromOutgoingContext(ctx)
	if !ok {
		md = metadata.MD{}
	}
	md.Set(authorization, "Bearer "+token)
	return metadata.NewOutgoingContext(ctx, md)
}

func hasAuthToken(ctx context.Context) bool {
	md, _ := metadata.FromOutgoingContext(ctx)
	return len(md[authorization]) > 0
}

// bearer is the client's own token.
type bearer struct {
	file      string
	cleartext bool // tokens must not leave this machine

	mu    sync.Mutex
	token string
	read  time.Time
}

func newBearer(o *Options) (*bearer, error) {
	b := &bearer{token: o.AuthToken, cleartext: !o.secure() && !o.AllowCleartextToken}
	var err error
	if b.token != "" {
		err = checkToken(b.token)
	} else if b.file = o.AuthTokenFile; b.file != "" {
		b.token, err = readToken(b.file)
	}
	if err != nil {
		return nil, graph.Errorf("Dial", graph.KindInvalid, "authentication token: %w", err)
	}
	return b, nil
}

// readToken returns the first line of a file.
func readToken(path string) (string, error) {
	data, err := os.ReadFile(path)
	token, _, _ := strings.Cut(strings.TrimSpace(string(data)), "\n")
	token = strings.TrimSpace(token)
	return token, cmp.Or(err, checkToken(token))
}

func checkToken(token string) error {
	if token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return errors.New("it is empty, or has spaces or characters other than ASCII")
	}
	return nil
}

// current returns the token, or the previous one while its file is being replaced.
func (b *bearer) current() string {
	if b.file == "" {
		return b.token
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Since(b.read) >= rereadToken {
		b.read = time.Now()
		if token, err := readToken(b.file); err == nil {
			b.token = token
		}
	}
	return b.token
}

// to returns the call credentials for an address.
func (b *bearer) to(addr string) credentials.PerRPCCredentials {
	host, _, _ := net.SplitHostPort(addr)
	return callToken{b, b.cleartext && host != "localhost" && !net.ParseIP(host).IsLoopback()}
}

type callToken struct {
	*bearer
	exposed bool
}

// RequireTransportSecurity implements credentials.PerRPCCredentials.
func (callToken) RequireTransportSecurity() bool { return false }

// GetRequestMetadata implements credentials.PerRPCCredentials.
func (c callToken) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	token, own := c.current(), hasAuthToken(ctx)
	switch {
	case c.exposed && (own || token != ""):
		return nil, api.Status(graph.Errorf("Dial", graph.KindUnauthorized,
			"refusing to send a token to a remote address without TLS").
			WithRemedy("use TLS, or set Options.AllowCleartextToken (cgctl --insecure)"))
	case own || token == "":
		return nil, nil
	}
	return map[string]string{authorization: "Bearer " + token}, nil
}

func (o *Options) credentials() (credentials.TransportCredentials, error) {
	switch {
	case o.TLS != nil:
		return credentials.NewTLS(o.TLS), nil
	case (o.TLSCert == "") != (o.TLSKey == ""):
		return nil, graph.Errorf("Dial", graph.KindInvalid,
			"a client certificate and its key must be given together")
	case !o.secure():
		return insecure.NewCredentials(), nil
	}
	config, err := o.loadTLS()
	if err != nil {
		return nil, err
	}
	var last atomic.Pointer[tls.Config]
	last.Store(config)
	return certs.Live(func() *tls.Config {
		if config, err := o.loadTLS(); err == nil { // else the files are being replaced
			last.Store(config)
		}
		return last.Load()
	}), nil
}

func (o *Options) loadTLS() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS13}
	if o.TLSCA != "" {
		pem, err := os.ReadFile(o.TLSCA)
		if err != nil {
			return nil, graph.Errorf("Dial", graph.KindInvalid, "cluster CA certificate: %w", err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, graph.Errorf("Dial", graph.KindInvalid, "%s has no certificate", o.TLSCA)
		}
	}
	if o.TLSCert != "" {
		cert, err := tls.LoadX509KeyPair(o.TLSCert, o.TLSKey)
		if err != nil {
			return nil, graph.Errorf("Dial", graph.KindInvalid, "client certificate: %w", err)
		}
		config.Certificates = []tls.Certificate{cert}
	}
	return config, nil
}

// certificateRemedy returns the remedy for a failed TLS handshake.
func certificateRemedy(msg string) string {
	switch {
	case strings.Contains(msg, "has expired or is not yet valid"):
		return "the node's certificate or its CA is not valid now: renew it, or check the clocks"
	case strings.Contains(msg, "incompatible key usage"):
		return "the node's certificate needs the extended key usages serverAuth and clientAuth"
	}
	return "the node belongs to another cluster or does not use TLS: check the address and the CA"
}
