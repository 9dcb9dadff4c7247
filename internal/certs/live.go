package certs

import (
	"context"
	"crypto/tls"
	"net"

	"google.golang.org/grpc/credentials"
)

// Live returns credentials that fetch the current configuration for each handshake.
func Live(current func() *tls.Config) credentials.TransportCredentials {
	return live{credentials.NewTLS(current()), current}
}

type live struct {
	credentials.TransportCredentials
	current func() *tls.Config
}

// ClientHandshake implements credentials.TransportCredentials.
func (l live) ClientHandshake(ctx context.Context, authority string, conn net.Conn) (
	net.Conn, credentials.AuthInfo, error) {
	return credentials.NewTLS(l.current()).ClientHandshake(ctx, authority, conn)
}

// ServerHandshake implements credentials.TransportCredentials.
func (l live) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return credentials.NewTLS(l.current()).ServerHandshake(conn)
}

// Clone implements credentials.TransportCredentials.
func (l live) Clone() credentials.TransportCredentials { return l }
