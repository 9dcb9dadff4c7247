package rollout

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

func TestRecordFitsTheJobTable(t *testing.T) {
	text, err := encode(Record{To: "new", Reason: "first\n" + strings.Repeat("<é\x00", 1000)})
	var r Record
	if err != nil || len(text) > maxText || json.Unmarshal([]byte(text), &r) != nil ||
		r.To != "new" || !strings.HasPrefix(r.Reason, "first <é ") {
		t.Errorf("%v: %s", err, text)
	}
	if _, err := encode(Record{To: strings.Repeat("x", maxText)}); err == nil {
		t.Error("a release that does not fit was accepted")
	}
}

func TestDriversDistrustTheRecord(t *testing.T) {
	dir := t.TempDir()
	c, err := localcluster.New(dir, localcluster.Options{Binary: os.Args[0]})
	if err != nil {
		t.Fatal(err)
	}
	in := Instance{Node: &adminv1.Node{ClientAddress: c.Addresses()[0]}}
	record := &Record{To: os.Args[0], Gates: Gates{NodeTimeout: time.Minute}}
	if err := (Dev{c}).Replace(t.Context(), in, record); !graph.IsKind(err, graph.KindForbidden) {
		t.Errorf("a binary that was never approved: %v", err)
	}

	seen := filepath.Join(dir, "seen")
	command := Command{Script: `printf %s "$UPGRADE_HOST $UPGRADE_RELEASE" >>` + seen}
	for _, record.To = range []string{"v2", "v2;x", "../v2", "-v2", ""} {
		if err := command.Replace(t.Context(), in, record); (err == nil) != (record.To == "v2") {
			t.Errorf("version %q: %v", record.To, err)
		}
	}
	if got, _ := os.ReadFile(seen); string(got) != "127.0.0.1 v2" {
		t.Errorf("the command saw %q", got)
	}
}

func FuzzParseSample(f *testing.F) {
	f.Add("codegraph_node_ready 1\ncodegraph_request_seconds_count{outcome=\"Internal\"} 1e+06\n")
	f.Add("# HELP codegraph_node_ready 1\n\n 1\nx NaN")
	f.Fuzz(func(t *testing.T, page string) {
		s, err := parseSample(page)
		if s.failed > s.total || !(s.failed >= 0) || err != nil && s != (sample{}) {
			t.Errorf("%+v, %v", s, err)
		}
	})
}
