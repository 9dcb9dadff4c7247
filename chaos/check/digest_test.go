package check_test

import (
	"bytes"
	"testing"

	"github.com/codegraphdb/codegraph/chaos/check"
	"github.com/codegraphdb/codegraph/chaos/history"
)

// Shard 1 is compared only before the last fault, and shard 2 only after it.
func TestDigestsRequireTheFinalShardMap(t *testing.T) {
	for name, c := range map[string]struct {
		final  []uint64
		digest string // of the second replica of shard 1
		want   check.Valid
	}{
		"retired":           {[]uint64{2}, "x", check.True},
		"retired, diverged": {[]uint64{2}, "y", check.False},
		"still in the map":  {[]uint64{1, 2}, "x", check.Unknown},
		"never compared":    {[]uint64{2, 3}, "x", check.Unknown},
		"no map":            {nil, "x", check.Unknown},
	} {
		var out bytes.Buffer
		rec := history.NewRecorder(&out, history.Head{}, history.Options{})
		rec.Digest("a", 1, 5, "x")
		rec.Digest("b", 1, 5, c.digest)
		rec.Phase(history.Healed)
		rec.Digest("a", 2, 7, "z")
		rec.Digest("b", 2, 7, "z")
		rec.Shards(c.final)
		if err := rec.Close(); err != nil {
			t.Fatal(err)
		}
		h, err := history.Read(&out)
		if err != nil {
			t.Fatal(err)
		}
		v := check.Run(h, []check.Checker{check.Digests()}, check.Config{})
		if v.Results[len(v.Results)-1].Valid != c.want {
			t.Errorf("%s: want %v:\n%s", name, c.want, v.String())
		}
	}
}
