//go:build compat

package compat

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"

	"github.com/codegraphdb/codegraph/internal/eventually"
)

// probe is a read whose result must not change between releases.
type probe struct {
	name string
	// has is a text in the release's result. It keeps two empty results from passing as equal.
	has   string
	fails bool
	// unchecked turns has and fails off, for a probe that is only compared.
	unchecked bool
	// incomparable is set if a fresh cluster must give another result.
	incomparable bool
	token        string // instead of the admin's
	// send uses the given cgctl, if any. It returns an exit code or an HTTP status, and JSON values.
	send  func(c *cluster, cgctl release) (code int, output []byte)
	rules rules
}

func (p probe) failing() probe { p.fails = true; return p }

func (p probe) anyOutcome() probe { p.unchecked = true; return p }

func (p probe) with(r rules) probe { p.rules = r; return p }

func (p probe) as(user, token string) probe {
	p.name, p.token = p.name+" as "+user, token
	return p
}

func command(has string, args ...string) probe {
	return probe{name: "cgctl " + strings.Join(args, " "), has: has,
		send: func(c *cluster, cgctl release) (int, []byte) {
			return c.exitCode(cgctl.path("bin", "cgctl"), append(args, "-o=json")...)
		}}
}

func query(has, statement string, flags ...string) probe {
	return command(has, append([]string{"query", statement}, flags...)...)
}

func goClient(has string) probe {
	return probe{name: "Go client", has: has, send: func(c *cluster, _ release) (int, []byte) {
		return c.exitCode(previous.path("bin", "client"), c.Addresses()[0])
	}}
}

func get(has, route string) probe { return request(has, http.MethodGet, "/api/v1"+route, "") }

func post(has, route, body string) probe {
	return request(has, http.MethodPost, "/api/v1"+route, body)
}

func mcp(has, method, params string) probe {
	return request(has, http.MethodPost, "/mcp",
		fmt.Sprintf(`{"jsonrpc": "2.0", "id": 1, "method": %q, "params": %s}`, method, params))
}

func tool(has, name, arguments string) probe {
	return mcp(has, "tools/call", fmt.Sprintf(`{"name": %q, "arguments": %s}`, name, arguments))
}

func request(has, method, path, body string) probe {
	return probe{name: strings.TrimSpace(method + " " + path + " " + body), has: has,
		send: func(c *cluster, _ release) (int, []byte) {
			return c.fetch(method, c.HTTPAddress(0)+path, body)
		}}
}

// exitCode returns the standard output of a program, or its diagnostics as a JSON object.
func (c *cluster) exitCode(program string, args ...string) (int, []byte) {
	stdout, stderr, err := c.run(program, args...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		output, err := json.Marshal(map[string]string{"message": stderr})
		c.must(err)
		return exit.ExitCode(), append([]byte(stdout), output...)
	}
	c.must(err)
	return 0, []byte(stdout)
}

func (c *cluster) fetch(method, url, body string) (status int, output []byte) {
	req, err := http.NewRequestWithContext(c.ctx, method, "http://"+url, strings.NewReader(body))
	c.must(err)
	req.Close = true // nodes restart
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Accept", "application/json, text/event-stream")
	if c.token != "" {
		req.Header.Set("Authorization", "Bearer "+c.token)
	}
	resp, err := http.DefaultClient.Do(req)
	c.must(err)
	output, err = io.ReadAll(resp.Body)
	c.must(errors.Join(err, resp.Body.Close()))
	return resp.StatusCode, output
}

// transcript has the results of probes, by name.
type transcript map[string]any

// record runs probes, once snapshot reads see the last write.
func (f *fixture) record(cgctl release, probes []probe) transcript {
	f.t.Helper()
	f.awaitLastNote(cgctl)
	results := transcript{}
	for _, p := range probes {
		code, values := f.send(cgctl, p)
		results[p.name] = map[string]any{"code": code, "output": values}
	}
	if f.t.Failed() {
		f.t.FailNow()
	}
	return results
}

// awaitLastNote waits until snapshot reads on every node see the last write.
func (f *fixture) awaitLastNote(cgctl release) {
	f.t.Helper()
	for _, address := range f.Addresses() {
		eventually.Nil(f.t, "reads see the last note", func() error {
			out, stderr, _ := f.run(cgctl.path("bin", "cgctl"), "query", "--no-headers",
				"--address="+address, "MATCH (n:Note) RETURN max(n.n)")
			if strings.TrimSpace(out) != fmt.Sprint(f.notes) {
				return errors.New(out + stderr)
			}
			return nil
		})
	}
}

// send runs a probe, checks its expectations, and returns its code and JSON values.
func (f *fixture) send(cgctl release, p probe) (code int, values []any) {
	f.t.Helper()
	caller := *f.cluster
	if p.token != "" {
		caller.token = p.token
	}
	code, output := p.send(&caller, cgctl)
	failed := code != 0 && code != http.StatusOK
	if !p.unchecked && (failed != p.fails || !bytes.Contains(output, []byte(p.has))) {
		f.t.Errorf("%s, on %s: want failure %v and %q, got %d: %.2000s", p.name, f.releases[0],
			p.fails, p.has, code, output)
	}
	values, err := decodeAll(output)
	if err != nil {
		f.t.Errorf("%s, on %s: %v: %.2000s", p.name, f.releases[0], err, output)
	}
	return code, values
}

// wantKept fails if a result of a release is not part of what this tree returns.
func (f *fixture) wantKept(when string, probes []probe, released, got transcript) {
	f.t.Helper()
	for _, p := range probes {
		result := uncorrected(released[p.name], got[p.name])
		if lost := p.rules.lost("", released[p.name], result); len(lost) > 0 {
			f.t.Errorf("%s: %s:\n%s", when, p.name, strings.Join(lost[:min(len(lost), 8)], "\n"))
		}
	}
}
