package codegraph

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"time"

	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph/internal/coldsort"
)

const (
	resolveWithin      = time.Second
	maxGatewaysPerName = 16
)

// lookupHost resolves a name; tests replace it.
var lookupHost = net.DefaultResolver.LookupNetIP

// gatewaysOf returns the dial options of each gateway behind an address: one for each IP address of
// its name. Connections through a custom dialer or a proxy are left to resolve the name themselves.
func (c *Client) gatewaysOf(ctx context.Context, addr string) [][]grpc.DialOption {
	one := [][]grpc.DialOption{nil}
	host, port, err := net.SplitHostPort(addr)
	proxy, _ := http.ProxyFromEnvironment(&http.Request{URL: &url.URL{Scheme: "https", Host: addr}})
	if err != nil || net.ParseIP(host) != nil || host == "localhost" || proxy != nil ||
		len(c.opts.DialOptions) > 0 {
		return one
	}
	ctx, cancel := context.WithTimeout(ctx, resolveWithin)
	defer cancel()
	ips, _ := resolve(ctx, host) // the first request reports a failure
	if len(ips) < 2 {
		return one
	}
	out := make([][]grpc.DialOption, min(len(ips), maxGatewaysPerName))
	for i := range out {
		out[i] = []grpc.DialOption{grpc.WithContextDialer(
			func(ctx context.Context, _ string) (net.Conn, error) { return dialNth(ctx, host, port, i) })}
	}
	return out
}

// resolve returns the sorted addresses of a name, in the family that the system prefers.
func resolve(ctx context.Context, host string) ([]netip.Addr, error) {
	all, err := lookupHost(ctx, "ip", host)
	var ips []netip.Addr
	for _, ip := range all {
		if ip.Unmap().Is4() == all[0].Unmap().Is4() {
			ips = append(ips, ip.Unmap())
		}
	}
	coldsort.SortFunc(ips, netip.Addr.Compare)
	return slices.Compact(ips), err
}

// dialNth resolves the name for each connection, because nodes change their addresses. If the nth
// address fails, any other of the name will do.
func dialNth(ctx context.Context, host, port string, n int) (net.Conn, error) {
	var d net.Dialer
	ips, err := resolve(ctx, host)
	if err != nil {
		return nil, err
	}
	conn, err := d.DialContext(ctx, "tcp", net.JoinHostPort(ips[n%len(ips)].String(), port))
	for i := 1; err != nil && i < len(ips); i++ {
		conn, err = d.DialContext(ctx, "tcp", net.JoinHostPort(ips[(n+i)%len(ips)].String(), port))
	}
	return conn, err
}
