package manual

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

const root = "../.."

func TestUserGuide(t *testing.T) {
	runSession(t, "docs/getting-started.md", "docs/cypher.md", "docs/clients.md",
		"docs/http.md", "docs/mcp.md", "docs/search.md", "docs/upgrades.md", "docs/rebalancing.md",
		"docs/backup.md", "docs/ingest.md", "docs/security.md")
}

func TestOperationsGuide(t *testing.T) {
	scrape := readFile(t, runSession(t, "docs/operations.md"), "metrics.txt")
	reference := readFile(t, root, "docs/reference/metrics.md")
	metrics := regexp.MustCompile(`# TYPE (codegraph_\w+) (\w+)`).FindAllStringSubmatch(scrape, -1)
	if len(metrics) == 0 {
		t.Fatal("the node serves no metrics")
	}
	for _, m := range metrics {
		if !strings.Contains(reference, fmt.Sprintf("| `%s` | %s |", m[1], m[2])) {
			t.Errorf("the metrics reference lacks the %s %s; run make reference", m[2], m[1])
		}
	}
}
