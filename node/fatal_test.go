package node

import (
	"errors"
	"net"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/settings"
)

// A node that cannot go on hangs up and is refused by the kernel before its process has ended: so
// the others replace its leaders, and clients ask elsewhere, at once, even if a thread hangs in
// the disk.
func TestFatalNodeIsGone(t *testing.T) {
	t.Parallel()
	n := launch(t, testOptions(t, "n1"))
	watch, err := healthv1.NewHealthClient(n.conn).Watch(call(t), &healthv1.HealthCheckRequest{})
	if err == nil {
		_, err = watch.Recv()
	}
	if err != nil {
		t.Fatalf("before: %v", err)
	}
	want := errors.New("the disk stands still")
	n.fatal(want)
	if err := <-n.Fatal(); !errors.Is(err, want) {
		t.Errorf("the process ends for %v", err)
	}
	for err == nil {
		_, err = watch.Recv()
	}
	if status.Code(err) != codes.Unavailable {
		t.Errorf("a call under way ended with %v", err)
	}
	for _, l := range []net.Listener{n.servers.peerL, n.servers.clientL} {
		eventually.Nil(t, "the port refuses", func() error {
			c, err := net.DialTimeout("tcp", l.Addr().String(), 10*time.Second)
			if err == nil {
				c.Close()
			}
			if !errors.Is(err, syscall.ECONNREFUSED) {
				return errors.Join(errors.New("not refused"), err)
			}
			return nil
		})
	}
}

func TestDiskFloor(t *testing.T) {
	for _, c := range []struct {
		env         string
		total, want uint64
	}{
		{"", 10 << 30, 1 << 30},
		{"16MiB", 100 << 30, 16 << 20},
		{"0", 100 << 30, 0},
		{"rubbish", 10 << 30, 1 << 30},
	} {
		t.Setenv(settings.DiskFloorName, c.env)
		if got := settings.DiskFloor(c.total); got != c.want {
			t.Errorf("floor %q of %d bytes: %d, want %d", c.env, c.total, got, c.want)
		}
	}
}
