//go:build deploy

package deploytest

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

const monitoring = chart + "/monitoring"

type rule struct{ Alert, Expr string }

func alerts(t *testing.T) []rule {
	var file struct{ Groups []struct{ Rules []rule } }
	must(t, yaml.Unmarshal([]byte(read(t, monitoring+"/alerts.yaml")), &file))
	if len(file.Groups) != 1 || len(file.Groups[0].Rules) == 0 {
		t.Fatal("want one group of rules")
	}
	return file.Groups[0].Rules
}

func TestAlertsHaveTestsAndRunbookEntries(t *testing.T) {
	tests, runbook := read(t, monitoring+"/alerts_test.yaml"), read(t, root+"/docs/runbook.md")
	for _, r := range alerts(t) {
		if !strings.Contains(tests, "- alertname: "+r.Alert+"\n") {
			t.Errorf("%s has no test", r.Alert)
		}
		if !strings.Contains(runbook, "## "+r.Alert+"\n") {
			t.Errorf("%s has no runbook entry", r.Alert)
		}
	}
}

func panelQueries(t *testing.T) (out []string) {
	files, _ := filepath.Glob(monitoring + "/dashboards/*.json")
	variables := strings.NewReplacer("$cluster", "dev", "$__rate_interval", "1m")
	for _, file := range files {
		var d struct {
			Panels []struct{ Targets []struct{ Expr string } }
		}
		must(t, json.Unmarshal([]byte(read(t, file)), &d))
		for _, p := range d.Panels {
			for _, target := range p.Targets {
				out = append(out, variables.Replace(target.Expr))
			}
		}
	}
	if len(out) == 0 {
		t.Fatal("no dashboard has a query")
	}
	return out
}

// exercised starts a cluster that has ingested, searched and backed up.
func exercised(t *testing.T) *localcluster.Cluster {
	c, err := localcluster.New(t.TempDir(), localcluster.Options{Binary: root + "/bin/codegraphd",
		TLS: true, Args: []string{"--shards=4"}})
	must(t, err)
	t.Cleanup(func() { _, _ = c.Stop() })
	must(t, c.Start())
	must(t, c.WaitReady(t.Context()))
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	t.Setenv("CGCTL_ADDRESS", strings.Join(c.Addresses(), ","))
	t.Setenv("CGCTL_TLS_CA", c.CA())
	repo := t.TempDir()
	write(t, repo, "a.py", "def checkout():\n    pass\n")
	run(t, root+"/bin/cgctl", "ingest", repo)
	run(t, root+"/bin/cgctl", "backup", "schedule", "--every=1h", "--to=file://"+t.TempDir())
	run(t, root+"/bin/cgctl", "search", "checkout", "--mode=semantic")
	return c
}

// prometheus scrapes a cluster with the shipped configuration and returns its address.
func prometheus(t *testing.T, c *localcluster.Cluster) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	must(t, l.Close())
	dir := t.TempDir()
	write(t, dir, "alerts.yaml", read(t, monitoring+"/alerts.yaml"))
	config := strings.NewReplacer("15s", "1s", "127.0.0.1:7603", c.OpsAddress(0),
		"127.0.0.1:7613", c.OpsAddress(1), "127.0.0.1:7623", c.OpsAddress(2)).
		Replace(read(t, monitoring+"/prometheus.yaml"))
	serve(t, dir, "prometheus", "--config.file="+write(t, dir, "prometheus.yaml", config),
		"--storage.tsdb.path="+dir+"/data", "--web.listen-address="+l.Addr().String())
	return l.Addr().String()
}

func series(address, query string) (int, error) {
	resp, err := http.PostForm("http://"+address+"/api/v1/query", url.Values{"query": {query}})
	if err != nil {
		return 0, err
	}
	defer func() { _ = resp.Body.Close() }()
	var body struct {
		Error string
		Data  struct{ Result []any }
	}
	if err := json.NewDecoder(resp.Body).Decode(&body); err != nil || body.Error != "" {
		return 0, fmt.Errorf("%s: %s: %w", query, body.Error, err)
	}
	return len(body.Data.Result), nil
}

var (
	grouping = regexp.MustCompile(`\bby \(([^)]*)\)`)
	// selector matches a name with its matchers, and the parenthesis that marks a function.
	selector = regexp.MustCompile(`\b([a-z]+(?:_[a-z]+)+|up)\b(\{[^}]*\}|\()?`)
)

// TestQueriesUseExistingSeries wants data from every panel. An alert is empty on a healthy cluster,
// so each of its selectors must match instead, with the labels that it groups by.
func TestQueriesUseExistingSeries(t *testing.T) {
	address := prometheus(t, exercised(t))
	queries := append(panelQueries(t), "count(up == 1) == 3")
	for _, r := range alerts(t) {
		var selectors []string
		for _, m := range selector.FindAllStringSubmatch(grouping.ReplaceAllString(r.Expr, ""), -1) {
			if m[2] != "(" {
				selectors = append(selectors, m[0])
			}
		}
		if len(selectors) == 0 {
			t.Fatalf("%s has no selector", r.Alert)
		}
		queries = append(queries, selectors...)
		for _, m := range grouping.FindAllStringSubmatch(r.Expr, -1) {
			for label := range strings.SplitSeq(m[1], ", ") {
				queries = append(queries, fmt.Sprintf(`%s and on (%s) {%[2]s!=""}`, selectors[0], label))
			}
		}
	}
	for _, query := range queries {
		eventually.Nil(t, query+" has data", func() error {
			n, err := series(address, query)
			if err == nil && n == 0 {
				return fmt.Errorf("no series")
			}
			return err
		})
	}
	t.Logf("%d queries have data", len(queries))
}
