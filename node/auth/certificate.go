package auth

import (
	"crypto/x509"
	"errors"
	"net"

	"google.golang.org/grpc/credentials"
)

// connection is the identity that a client certificate gives a connection.
type connection struct {
	credentials.TLSInfo
	user string
	node bool
	err  error
}

// ClientCertificates wraps credentials that request a client certificate without verifying it.
// verify does that once per connection, and reports whether it is a node's. A bad certificate then
// fails requests with an error that names its fault, and only while authentication is on.
func ClientCertificates(creds credentials.TransportCredentials,
	verify func(chain []*x509.Certificate) (node bool, err error)) credentials.TransportCredentials {
	return clientCertificates{creds, verify}
}

type clientCertificates struct {
	credentials.TransportCredentials
	verify func([]*x509.Certificate) (bool, error)
}

// ServerHandshake implements credentials.TransportCredentials.
func (c clientCertificates) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := c.TransportCredentials.ServerHandshake(raw)
	state, ok := info.(credentials.TLSInfo)
	if err != nil || !ok || len(state.State.PeerCertificates) == 0 {
		return conn, info, err
	}
	chain := state.State.PeerCertificates
	out := connection{TLSInfo: state, user: chain[0].Subject.CommonName}
	if out.node, out.err = c.verify(chain); out.err == nil && !out.node && out.user == "" {
		out.err = errors.New("it has no common name to use as the user name")
	}
	return conn, out, nil
}

// Clone implements credentials.TransportCredentials.
func (c clientCertificates) Clone() credentials.TransportCredentials { return c }
