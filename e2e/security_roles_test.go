package e2e

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestSecurityMonitorAndLastAdmin(t *testing.T) {
	t.Parallel()
	s := newSecured(t, filepath.Join(programs, "codegraphd"), 1, 1)
	s.addUser("m", "monitor")
	s.addUser("ann", "admin")
	want := func(code int, text, user, command string) {
		t.Helper()
		p := run(t.Context(), "cgctl", s.as(user, strings.Fields(command)...)...)
		if p.wait() != code || !strings.Contains(p.String(), text) {
			t.Errorf("want exit code %d and %q: %v", code, text, p)
		}
	}
	for _, command := range []string{"doctor", "status", "node list", "shard list", "repo list",
		"job list", "model show", "backup status", "backup pin list", "rebalance plan",
		"upgrade status"} {
		want(0, "", "m", command)
	}
	for _, command := range []string{"query RETURN(1)", "search put", "auth token list",
		"rebalance pause", "backup pin release x", "repo delete x"} {
		want(3, "needs the", "m", command)
	}
	want(0, "warning: the last admin is gone", "ann", "auth revoke ann admin")
	want(3, "needs the admin role", "ann", "auth grant ann admin")
	want(0, "granted", "admin", "auth grant ann admin")
}
