package shell

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/codegraphdb/codegraph/internal/eventually"
)

// asShell has the test program be a shell on the terminal that it was started on.
const asShell = "CGCTL_TEST_SHELL"

// page is a pager that waits for Enter, on any system.
const page = "cat; printf 'END OF PAGE'; read x < /dev/tty"

// rowCluster answers "rows 5" with so many rows and a trailer, and "wait" when it is interrupted.
type rowCluster struct {
	fakeCluster
	pages *Pages
	err   interface{ Write([]byte) (int, error) }
}

func (r *rowCluster) Query(ctx context.Context, text string, _ map[string]string) error {
	if text == "wait" {
		fmt.Fprintln(r.err, "it waits")
		<-ctx.Done()
		return refuse("interrupted")
	}
	n, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(text, "rows")))
	if err != nil {
		return refuse("%q: %w", text, err)
	}
	for i := range n {
		fmt.Fprintf(r.pages, "row %d\n", i+1)
	}
	fmt.Fprintf(r.err, "%d in all\n", n)
	return nil
}

func TestMain(m *testing.M) {
	if os.Getenv(asShell) == "" {
		os.Exit(m.Run())
	}
	pages := NewPages(os.Stdout, page)
	out := pages.After(os.Stderr)
	err := Run(context.Background(), Options{Cluster: &rowCluster{pages: pages, err: out},
		In: os.Stdin, Err: out, Terminal: true, Pages: pages, Timeout: time.Minute,
		Show: func(err error) { fmt.Fprintln(out, "failed:", err) }})
	fmt.Fprintln(out, "the shell has ended:", err)
}

// typist types on a terminal and sees what is shown there.
type typist struct {
	t    *testing.T
	tty  *os.File
	mu   sync.Mutex
	seen []byte
	read int // of seen, by the last see
}

// sit opens a terminal of ten lines with a shell on it.
func sit(t *testing.T) *typist {
	t.Helper()
	tty, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = tty.Close() })
	fd := int(tty.Fd())
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	if err == nil {
		err = unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0)
	}
	if err == nil {
		err = unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 10, Col: 100})
	}
	if err != nil {
		t.Fatal(err)
	}
	far, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	// Keys that come together with the answer to where the cursor is are lost: nobody types so fast.
	keys := filepath.Join(t.TempDir(), "inputrc")
	if err := os.WriteFile(keys, []byte("set cursor-position-probe off\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), asShell+"=1", "TERM=xterm", "INPUTRC="+keys)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = far, far, far
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	y := &typist{t: t, tty: tty}
	go y.watch()
	return y
}

// watch keeps what is shown.
func (y *typist) watch() {
	buf := make([]byte, 4096)
	for {
		n, err := y.tty.Read(buf)
		if err != nil {
			return
		}
		y.mu.Lock()
		y.seen = append(y.seen, buf[:n]...)
		y.mu.Unlock()
	}
}

func (y *typist) types(text string) {
	y.t.Helper()
	if _, err := y.tty.WriteString(text); err != nil {
		y.t.Fatal(err)
	}
}

var escapes = regexp.MustCompile("\x1b\\[[0-9;? ]*[a-zA-Z]|\x1b[=>]|\r")

// sees waits until lines are shown one after the other, behind what was seen before.
func (y *typist) sees(lines ...string) {
	y.t.Helper()
	eventually.Nil(y.t, fmt.Sprintf("the terminal shows %q", lines), func() error {
		y.mu.Lock()
		defer y.mu.Unlock()
		text := escapes.ReplaceAllString(string(y.seen), "")
		at := y.read
		for _, line := range lines {
			i := strings.Index(text[at:], line)
			if i < 0 {
				return fmt.Errorf("%q is missing in %q", line, text[y.read:])
			}
			at += i + len(line)
		}
		y.read = at
		return nil
	})
}

// A shell on a terminal: lines, pages, files, Ctrl-C.
func TestTerminal(t *testing.T) {
	file := filepath.Join(t.TempDir(), "f")
	text := "rows 20;\nrows 2;\nrows nothing;\nrows 3;"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	y := sit(t)
	y.sees("cgctl> ")
	y.types("rows\r")
	y.types("3;\r")
	y.sees("row 1\n", "row 3\n", "3 in all\n", "round trip\n", "cgctl> ")
	y.types("rows 20;\r")
	y.sees("row 1\n", "row 20\n", "END OF PAGE")
	y.types("\r")
	y.sees("20 in all\n", "round trip\n", "cgctl> ")
	y.types(":source " + file + "\r")
	y.sees("row 20\n", "END OF PAGE")
	y.types("\r")
	y.sees("20 in all\n", "row 2\n", "2 in all\n", "failed: ", "cgctl> ")
	y.types("wait;\r")
	y.sees("it waits\n")
	y.types("\x03")
	y.sees("failed: interrupted\n", "cgctl> ")
	y.types(":quit\r")
	y.sees("the shell has ended: <nil>")
}
