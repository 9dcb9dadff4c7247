package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
)

// TestWatch runs the command, and checks its output for a changed body, a changed signature and a
// new file.
func TestWatch(t *testing.T) {
	dir, f := project(t), &fakeIngest{}
	env := map[string]string{"CGCTL_ADDRESS": serve(t, &fakeNode{}, f)}
	ctx, cancel := context.WithCancel(t.Context())
	in, out := io.Pipe()
	a := &app{in: strings.NewReader(""), out: out, err: io.Discard,
		env: func(key string) string { return env[key] }}
	ended := make(chan int, 1)
	go func() {
		ended <- a.run(ctx, []string{"watch", dir, "--name", "demo", "-o", "json"})
		_ = out.Close()
	}()
	lines := bufio.NewScanner(in)
	next := func() (l importer.Update) {
		t.Helper()
		if !lines.Scan() {
			t.Fatal("watch has ended")
		}
		if err := json.Unmarshal(lines.Bytes(), &l); err != nil {
			t.Fatal(err)
		}
		return l
	}
	beside := t.TempDir()
	write := func(name, text string) { // at once, so that nobody sees half of it
		t.Helper()
		err := os.WriteFile(filepath.Join(beside, name), []byte(text), 0o600)
		if err == nil {
			err = os.Rename(filepath.Join(beside, name), filepath.Join(dir, name))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if l := next(); len(l.Saved) != 0 || l.Rows == 0 {
		t.Errorf("at first: %+v", l)
	}
	write("main.go", "package main\n\nfunc main() { help(); help() }\n\nfunc help() {}\n")
	body := next()
	if !slices.Equal(body.Saved, []string{"main.go"}) || body.Files != 1 || len(body.Changed) > 0 {
		t.Errorf("a body: %+v", body)
	}
	write("main.go", "package main\n\nfunc main() { help() }\n\nfunc help() int { return 1 }\n")
	if l := next(); l.Files != 1 || l.Revision == body.Revision {
		t.Errorf("a signature: %+v", l)
	}
	write("more.go", "package main\n\nfunc Help() { help() }\n")
	if l := next(); !slices.Equal(l.Changed, []string{"Help"}) {
		t.Errorf("a new file: %+v", l)
	}
	cancel()
	for lines.Scan() {
	}
	if code := <-ended; code != exitInterrupted {
		t.Errorf("exit %d", code)
	}
}
