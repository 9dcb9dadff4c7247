package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/gateway"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node"
	"github.com/codegraphdb/codegraph/node/settings"
)

// gatewayRetry is how long the gateway retries before it responds with 503.
const gatewayRetry = 5 * time.Second

// serveNodeHTTP starts the gateway of a node, if it has one. stop waits for requests in progress.
func serveNodeHTTP(n *node.Node, o *settings.Options) (stop func(), err error) {
	if o.ListenHTTP == "" {
		return func() {}, nil
	}
	dial := codegraph.Options{Addresses: []string{"in-process:1"}, AllowCleartextToken: true,
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(n.DialInProcess)}}
	if o.Secure() {
		dial.TLS = &tls.Config{InsecureSkipVerify: true} // the peer is this process
	}
	client, err := dialGateway(dial)
	if err != nil {
		return nil, err
	}
	return serveHTTP(client, o, n.RequestMetrics(), time.Second)
}

func dialGateway(o codegraph.Options) (*codegraph.Client, error) {
	o.Gateway, o.RetryFor, o.UserAgent = true, gatewayRetry, "codegraph-gateway/"+version
	return codegraph.Dial(context.Background(), o)
}

// serveHTTP serves the gateway until stop, which waits up to grace and then closes the client.
func serveHTTP(client *codegraph.Client, o *settings.Options, metrics *node.RequestMetrics,
	grace time.Duration) (stop func(), err error) {
	l, scheme, err := listenHTTP(o)
	if err != nil {
		return nil, errors.Join(err, client.Close())
	}
	hosts := o.HTTPHosts
	if o.AdvertiseHost != "" {
		hosts = append(hosts, o.AdvertiseHost)
	}
	server := &http.Server{ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute,
		MaxHeaderBytes: 64 << 10, ErrorLog: slog.NewLogLogger(o.Logger.Handler(), slog.LevelDebug),
		Handler: gateway.New(gateway.Options{Client: client, Hosts: hosts, Origins: o.HTTPOrigins,
			Version: version, Logger: o.Logger, Observe: metrics.ObserveHTTP, OIDCIssuer: o.OIDCIssuer,
			Webhooks: gateway.Webhooks{SecretFile: o.WebhookSecretFile, TokenFile: o.WebhookTokenFile,
				Token: o.WorkerToken}})}
	go func() {
		if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			o.Logger.Error("the HTTP port failed", "err", err)
		}
	}()
	o.Logger.Info("serving HTTP", "console", scheme+"://"+l.Addr().String()+"/ui/")
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), grace)
		defer cancel()
		_ = server.Shutdown(ctx) // Close ends what is left
		_ = errors.Join(server.Close(), client.Close())
	}, nil
}

func listenHTTP(o *settings.Options) (l net.Listener, scheme string, err error) {
	const op = "codegraphd.http"
	for _, path := range []string{o.WebhookSecretFile, o.WebhookTokenFile} {
		if _, err := os.ReadFile(path); path != "" && err != nil {
			return nil, "", graph.Errorf(op, graph.KindInvalid, "webhook settings: %w", err)
		}
	}
	pair := &keyPair{}
	if pair.cert, pair.key = o.HTTPCertificate(); pair.cert != "" {
		if _, err := pair.current(nil); err != nil {
			return nil, "", graph.Errorf(op, graph.KindInvalid, "certificate of the HTTP port: %w", err)
		}
	}
	if l, err = net.Listen("tcp", o.ListenHTTP); err != nil {
		return nil, "", graph.Errorf(op, graph.KindConflict, "listen-http: %w", err)
	}
	if pair.cert == "" {
		return l, "http", nil
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: pair.current}
	return tls.NewListener(l, config), "https", nil
}

// keyPair follows the renewals of a certificate.
type keyPair struct {
	cert, key string

	mu     sync.Mutex
	loaded *tls.Certificate
	read   time.Time
}

// current returns the previous certificate while its files are being replaced.
func (p *keyPair) current(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.read) > time.Second {
		p.read = time.Now()
		pair, err := tls.LoadX509KeyPair(p.cert, p.key)
		if err == nil {
			p.loaded = &pair
		} else if p.loaded == nil {
			return nil, err
		}
	}
	return p.loaded, nil
}

// devHTTPAddress returns the default HTTP address of `codegraphd dev`; empty if it is not free or
// not on loopback.
func devHTTPAddress(o *settings.Options) string {
	host, port, _ := net.SplitHostPort(o.ListenClient)
	number, _ := strconv.Atoi(port)
	address := net.JoinHostPort(cmp.Or(host, "0.0.0.0"), strconv.Itoa(number+4))
	taken := address == o.ListenPeer || address == o.ListenGossip || address == o.ListenOps
	if number == 0 || taken || !settings.Loopback(address) {
		return ""
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return ""
	}
	_ = l.Close() // nothing was accepted
	return address
}
