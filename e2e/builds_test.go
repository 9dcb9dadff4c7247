package e2e

import (
	"context"
	"strconv"
	"strings"
	"testing"
)

func TestBuildsSurviveClientAndNode(t *testing.T) {
	t.Parallel()
	e := startManaged(t, 1, "--shards=2")
	e.rows(0, "UNWIND range(1, 4000) AS i CREATE (:Item {a: i, b: i})")
	has := func(name, states string) func() bool {
		return func() bool {
			return len(e.rows(0, "SHOW INDEXES YIELD name, state WHERE name = '"+name+
				"' AND state IN ["+states+"]")) == 1
		}
	}
	// interrupt kills the client once the statement has begun.
	interrupt := func(name, statement string) {
		ctx, kill := context.WithCancel(t.Context())
		defer kill()
		p := e.cgctl(ctx, "query", statement)
		wait(t, readyWithin, statement, has(name, "'POPULATING', 'ONLINE'"))
		kill()
		p.wait()
	}
	interrupt("a", "CREATE CONSTRAINT a FOR (n:Item) REQUIRE n.a IS UNIQUE")
	wait(t, readyWithin, "the constraint", has("a", "'ONLINE'"))

	interrupt("b", "CREATE INDEX b FOR (n:Item) ON (n.b)")
	e.kill(0)
	e.start()
	wait(t, 2*readyWithin, "the index", has("b", "'ONLINE'"))
	keys := make([]string, 400)
	for i := range keys {
		keys[i] = strconv.Itoa(10*i + 1)
	}
	find := "MATCH (n:Item) WHERE n.b IN [" + strings.Join(keys, ", ") + "] RETURN count(n) = 400"
	e.command(0, "using index b", "query", "--strong", "EXPLAIN "+find)
	if got := e.rows(0, find); !strings.Contains(got[0], "true") {
		t.Errorf("the index finds %v", got)
	}
	e.command(0, "no problems", "doctor")
}
