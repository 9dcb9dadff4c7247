package settings

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"net/url"
	"os"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/certs"
)

// PeerURI is the URI that a node's certificate must carry as a subject alternative name: it tells
// the nodes of a cluster from clients whose certificates the same authority signed.
func PeerURI(clusterName string) *url.URL {
	return certs.PeerURI(clusterName)
}

// TLS are the three uses of a node's certificate; all nil without certificates.
type TLS struct {
	Client   *tls.Config // the client port: the server shows its certificate
	Peer     *tls.Config // the peer port: both sides show a node's certificate
	PeerDial *tls.Config // connections to other nodes' peer ports

	Leaf, CA *x509.Certificate // the node's certificate, and the one of tls-ca that signed it
	Fault    error             // why other nodes would refuse the node's certificate

	clusterName string
}

// VerifyClient checks the certificate chain of a client, and reports whether it is a node's.
func (t *TLS) VerifyClient(chain []*x509.Certificate) (node bool, err error) {
	err = certs.Verify(chain, t.Peer.ClientCAs, x509.ExtKeyUsageClientAuth)
	return err == nil && isPeer(chain[0], t.clusterName) == nil, err
}

// LoadTLS reads the files and checks that they make a node of the cluster.
func (o *Options) LoadTLS() (TLS, error) {
	const op = "settings.LoadTLS"
	if !o.Secure() {
		return TLS{}, nil
	}
	cert, err := tls.LoadX509KeyPair(o.TLSCert, o.TLSKey)
	if err != nil {
		return TLS{}, graph.Errorf(op, graph.KindInvalid, "tls-cert, tls-key: %w", err)
	}
	pem, err := os.ReadFile(o.TLSCA)
	if err != nil {
		return TLS{}, graph.Errorf(op, graph.KindInvalid, "tls-ca: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return TLS{}, graph.Errorf(op, graph.KindInvalid, "tls-ca: %s has no certificate",
			o.TLSCA)
	}
	var chain []*x509.Certificate
	for _, der := range cert.Certificate {
		if c, err := x509.ParseCertificate(der); err == nil {
			chain = append(chain, c)
		}
	}
	err = cmp.Or(isPeer(cert.Leaf, o.ClusterName), certs.CheckDates(cert.Leaf, time.Now()))
	if err != nil {
		return TLS{}, graph.Errorf(op, graph.KindInvalid, "tls-cert: %w", err)
	}
	own, check := []tls.Certificate{cert}, checkPeer(o.ClusterName)
	return TLS{
		Client: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: own,
			ClientAuth: tls.RequestClientCert},
		Peer: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: own, ClientCAs: pool,
			ClientAuth: tls.RequireAndVerifyClientCert, VerifyConnection: check},
		PeerDial: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: own, RootCAs: pool,
			VerifyConnection: check},
		Leaf: cert.Leaf, CA: signerOf(chain[len(chain)-1], certs.Parse(pem)),
		Fault: cmp.Or(certs.Verify(chain, pool, x509.ExtKeyUsageServerAuth),
			certs.Verify(chain, pool, x509.ExtKeyUsageClientAuth)),
		clusterName: o.ClusterName,
	}, nil
}

// signerOf returns the longest-lived authority that signed a certificate, else the certificate.
func signerOf(cert *x509.Certificate, authorities []*x509.Certificate) *x509.Certificate {
	var best *x509.Certificate
	for _, ca := range authorities {
		if cert.CheckSignatureFrom(ca) == nil && (best == nil || ca.NotAfter.After(best.NotAfter)) {
			best = ca
		}
	}
	return cmp.Or(best, cert)
}

func checkPeer(clusterName string) func(tls.ConnectionState) error {
	return func(cs tls.ConnectionState) error {
		if len(cs.PeerCertificates) == 0 {
			return graph.Errorf("node.tls", graph.KindUnauthorized, "peer presented no certificate")
		}
		return isPeer(cs.PeerCertificates[0], clusterName)
	}
}

func isPeer(cert *x509.Certificate, clusterName string) error {
	want := PeerURI(clusterName).String()
	for _, u := range cert.URIs {
		if u.String() == want {
			return nil
		}
	}
	return graph.Errorf("node.tls", graph.KindUnauthorized,
		"certificate of %q does not carry the URI %s", cert.Subject.CommonName, want).
		WithRemedy("nodes of this cluster need a certificate with that URI")
}
