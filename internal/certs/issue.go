package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"net/url"
	"time"
)

// backdate allows for clocks that differ.
const backdate = time.Hour

// Pair is a certificate and its private key, both PEM-encoded.
type Pair struct{ Cert, Key []byte }

// PeerURI is the subject alternative name that marks the certificate of a cluster's node.
func PeerURI(clusterName string) *url.URL {
	return &url.URL{Scheme: "codegraph", Host: clusterName, Path: "/peer"}
}

// NewCA creates a certificate authority.
func NewCA(name string, lifetime time.Duration) (Pair, error) {
	t := template(name, lifetime)
	t.IsCA, t.BasicConstraintsValid = true, true
	t.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	return sign(t, nil)
}

// IssueNode creates the certificate of a node that is reached under some host names or addresses.
func (ca Pair) IssueNode(name, cluster string, hosts []string, lifetime time.Duration) (
	Pair, error) {
	t := template(name, lifetime, x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth)
	t.URIs = []*url.URL{PeerURI(cluster)}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			t.IPAddresses = append(t.IPAddresses, ip)
		} else {
			t.DNSNames = append(t.DNSNames, host)
		}
	}
	return ca.issue(t)
}

// IssueClient creates the certificate of a user.
func (ca Pair) IssueClient(user string, lifetime time.Duration) (Pair, error) {
	return ca.issue(template(user, lifetime, x509.ExtKeyUsageClientAuth))
}

func (ca Pair) issue(t *x509.Certificate) (Pair, error) {
	signer, err := tls.X509KeyPair(ca.Cert, ca.Key)
	if err != nil {
		return Pair{}, err
	}
	if !signer.Leaf.IsCA {
		return Pair{}, fmt.Errorf("the certificate of %q is no CA", signer.Leaf.Subject.CommonName)
	}
	if err := CheckDates(signer.Leaf, time.Now()); err != nil {
		return Pair{}, err
	}
	if t.NotAfter.After(signer.Leaf.NotAfter) {
		t.NotAfter = signer.Leaf.NotAfter
	}
	return sign(t, &signer)
}

func template(name string, lifetime time.Duration, usage ...x509.ExtKeyUsage) *x509.Certificate {
	return &x509.Certificate{Subject: pkix.Name{CommonName: name}, ExtKeyUsage: usage,
		KeyUsage:  x509.KeyUsageDigitalSignature,
		NotBefore: time.Now().Add(-backdate), NotAfter: time.Now().Add(lifetime)}
}

// sign creates a key and its certificate, which is self-signed if there is no signer.
func sign(t *x509.Certificate, signer *tls.Certificate) (Pair, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return Pair{}, err
	}
	if signer == nil {
		signer = &tls.Certificate{Leaf: t, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, t, signer.Leaf, &key.PublicKey, signer.PrivateKey)
	if err != nil {
		return Pair{}, err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	return Pair{Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		Key: pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})}, err
}
