package manual

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// prelude sets up a session. The go.work file lets the Go example import this checkout.
const prelude = `set -eo pipefail
grpcurl=$("$CHECKOUT/scripts/tool.sh" grpcurl)
export PATH=$BIN:${grpcurl%/*}:$PATH CGCTL_CONFIG=$PWD/cgctl.yaml XDG_STATE_HOME=$PWD/state
unset CGCTL_ADDRESS CGCTL_CONTEXT CGCTL_TLS_CA
export GIT_CONFIG_GLOBAL=/dev/null GIT_{AUTHOR,COMMITTER}_{NAME,EMAIL}=test
go work init "$CHECKOUT"
cgctl() {
	if [[ "$1 $2" == "dev up" ]]; then set -- dev up --base-port 7600 "${@:3}"; fi
	command cgctl "$@"
}
trap 'set +e; cgctl dev down; kill $(jobs -p); wait' EXIT
`

var defaultPort = regexp.MustCompile(`\b76(\d\d)\b`)

// runSession runs the examples of the pages and returns their working directory.
func runSession(t *testing.T, pages ...string) string {
	t.Helper()
	dir, outputs := t.TempDir(), t.TempDir()
	ports := strconv.Itoa(reservePorts(t)/100) + "${1}"
	var steps []step
	for _, page := range pages {
		found := parsePage(page, defaultPort.ReplaceAllString(readFile(t, root, page), ports))
		if len(found) == 0 {
			t.Fatalf("%s has no examples", page)
		}
		steps = append(steps, found...)
	}
	script := defaultPort.ReplaceAllString(prelude, ports)
	for i, s := range steps {
		// "|| exit" catches a failed && list, which set -e ignores.
		script += fmt.Sprintf("{ %s\n} >'%s/%d' 2>&1 || exit\n", s.command, outputs, i)
	}
	log, runErr := runBash(t, dir, script)
	started, err := os.ReadDir(outputs)
	if err != nil {
		t.Fatal(err)
	}
	for i, s := range steps[:len(started)] {
		output := readFile(t, outputs, strconv.Itoa(i))
		if !s.accepts(output) || runErr != nil && i == len(started)-1 {
			t.Errorf("%s:\n$ %s\n%s\nwant success and:\n%s", s.page, s.command, output, s.want)
		}
	}
	if runErr != nil || len(started) != len(steps) {
		t.Fatalf("stopped at step %d of %d: %v\n%s", len(started), len(steps), runErr, log)
	}
	return dir
}

func runBash(t *testing.T, dir, script string) ([]byte, error) {
	checkout, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", script)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "CHECKOUT="+checkout,
		"BIN="+cmp.Or(os.Getenv("CODEGRAPH_BIN"), filepath.Join(checkout, "bin")))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	cmd.WaitDelay = time.Minute
	return cmd.CombinedOutput()
}

// reservePorts claims a block of 100 ports by listening on its last one, as package localcluster
// does, and returns the first.
func reservePorts(t *testing.T) int {
	for base := 32000; base > 30000; base -= 100 {
		if l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", base+99)); err == nil {
			t.Cleanup(func() { _ = l.Close() })
			return base
		}
	}
	t.Fatal("no free block of ports")
	return 0
}

func readFile(t *testing.T, dir, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(data), "\r\n", "\n")
}
