package codegraph

import (
	"context"
	"net"
	"net/netip"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func TestNameWithSeveralAddresses(t *testing.T) {
	defer func(saved func(context.Context, string, string) ([]netip.Addr, error)) {
		lookupHost = saved
	}(lookupHost)
	lookupHost = func(context.Context, string, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("127.0.0.2"), netip.MustParseAddr("::1"),
			netip.MustParseAddr("127.0.0.1")}, nil
	}
	first, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = first.Close() }()
	_, port, _ := net.SplitHostPort(first.Addr().String())
	second, err := net.Listen("tcp", "127.0.0.2:"+port)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = second.Close() }()
	c, err := Dial(t.Context(), Options{Addresses: []string{"db.test:" + port}})
	if err != nil || len(c.nodes) != 2 {
		t.Fatalf("Dial: %+v, %v", c, err)
	}
	defer func() { _ = c.Close() }()
	for i, l := range []net.Listener{first, second} {
		c.nodes[i].conn.Connect()
		conn, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conn.Close() }()
	}
}

func TestTokenNeedsTLSBeyondLoopback(t *testing.T) {
	for _, c := range []struct {
		options Options
		address string
		refused bool
	}{{Options{}, "db.test:1", true}, {Options{}, "127.0.0.1:1", false},
		{Options{TLSCA: "ca"}, "db.test:1", false},
		{Options{AllowCleartextToken: true}, "db.test:1", false}} {
		c.options.AuthToken = "secret"
		b, _ := newBearer(&c.options)
		md, err := b.to(c.address).GetRequestMetadata(t.Context())
		if (md == nil) != c.refused || c.refused && wrap("", "", err).Kind != graph.KindUnauthorized {
			t.Errorf("%+v: %v, %v", c, md, err)
		}
	}
}
