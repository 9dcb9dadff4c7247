package node

import (
	"net"
	"testing"
)

func TestCountingListener(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = inner.Close() })
	l := &countingListener{Listener: inner}
	for i := range 20 {
		client, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = client.Close() })
		conn, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		if i >= 2 {
			_ = conn.Close()
		}
	}
	if kept := len(l.conns); kept > 6 || l.count() != 2 {
		t.Errorf("%v open connections, %d remembered; want 2, and at most 6", l.count(), kept)
	}
}
