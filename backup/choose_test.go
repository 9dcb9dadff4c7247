package backup

import (
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func TestChoose(t *testing.T) {
	type from = map[string]graph.Timestamp
	type stored struct {
		cluster        string
		empty, damaged bool
		from           from
	}
	a, b := stored{cluster: "a"}, stored{cluster: "b"}
	emptyA, emptyB := stored{cluster: "a", empty: true}, stored{cluster: "b", empty: true}
	bFromA, damaged := stored{cluster: "b", from: from{"a": 15}}, stored{damaged: true}
	for name, c := range map[string]struct {
		backups []stored // cut at 10, 20, 30
		asOf    graph.Timestamp
		want    int
		fails   string
	}{
		"one cluster":                     {backups: []stored{a, a}, want: 1},
		"a replacement without data":      {backups: []stored{a, emptyB, emptyB}, want: 0},
		"only empty clusters":             {backups: []stored{emptyA, emptyB}, want: 1},
		"a cluster that deleted its data": {backups: []stored{a, emptyA}, want: 1},
		"a restored cluster":              {backups: []stored{a, bFromA}, want: 1},
		"restored twice": {want: 2,
			backups: []stored{a, bFromA, {cluster: "c", from: from{"a": 15, "b": 25}}}},
		"unrelated clusters":            {backups: []stored{a, b}, fails: "--backup"},
		"before the second cluster":     {backups: []stored{a, b}, asOf: 12, want: 0},
		"the original is still running": {backups: []stored{a, a, bFromA}, fails: "--backup"},
		"an old damaged backup":         {backups: []stored{damaged, a}, want: 1},
		"a damaged one that may be due": {backups: []stored{a, damaged, emptyB}, fails: "manifests/"},
	} {
		t.Run(name, func(t *testing.T) {
			archive, ctx := openIn(t, t.TempDir(), ""), t.Context()
			var ids []string
			for i, s := range c.backups {
				m := upload(t, archive, graph.Timestamp(10*(i+1)), "value")
				if m.ClusterID, m.RestoredFrom = s.cluster, s.from; s.empty {
					m.Layers[0].Parts[0].Blocks = nil
				}
				if s.damaged {
					must(t, archive.Store.Put(ctx, manifestDir+"/"+m.ID, []byte("rubbish")))
				} else {
					must(t, archive.Commit(ctx, m))
				}
				ids = append(ids, m.ID)
			}
			got, err := archive.Choose(ctx, "", c.asOf)
			if c.fails != "" {
				wantError(t, err, c.fails)
				got, err = archive.Choose(ctx, ids[c.want], 0)
			}
			if err != nil || got.ID != ids[c.want] {
				t.Errorf("got %v, %v; want %s", got, err, ids[c.want])
			}
		})
	}
}

func TestEmptyBackupIsNoBase(t *testing.T) {
	m := upload(t, openIn(t, t.TempDir(), ""), 2, "value")
	if m.Layers[0].Parts[0].Blocks = nil; m.Extensible() {
		t.Error("a backup without rows would be extended")
	}
}
