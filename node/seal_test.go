package node

import (
	"testing"

	"google.golang.org/protobuf/proto"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// A seal that no log has is refused: had it been committed, the shard could never be read again.
func TestCommitChecksSeals(t *testing.T) {
	t.Parallel()
	n := single(t)
	im := begin(n, "r", "1")
	im.put(withRepo(im, file("p", nil, "A")))
	honest := im.sealed()
	absurd := proto.Clone(honest).(*ingestv1.CommitRequest)
	absurd.Seals[0].LogIndex += 1 << 40
	if _, err := im.via.Commit(call(t), absurd); graph.KindOf(told(err)) != graph.KindUnavailable {
		t.Fatalf("a seal that is in no log: %v", err)
	}
	if _, err := im.via.Commit(call(t), honest); err != nil {
		t.Fatal(err)
	}
	if err := visible(n, "p.A"); err != nil {
		t.Error(err)
	}
}

// An import seals what it has written to. The other shards hear nothing of it, neither before nor
// after its commit, and the next revision gets in all the same.
func TestCommitLeavesShardsAlone(t *testing.T) {
	t.Parallel()
	n := single(t)
	for _, name := range []string{"A", "B"} {
		im := begin(n, "r", name)
		im.put(withRepo(im, file("p", nil, name)))
		req := &ingestv1.CommitRequest{ImportId: im.open.GetImportId(),
			Attempt: im.open.GetAttempt(), Stats: &ingestv1.Stats{Files: 1}}
		left := 0
		im.each(func(s *ingestv1.Shard) (err error) {
			seal := &ingestv1.Seal{ShardId: s.GetId()}
			if im.seq[s.GetId()] > 0 {
				b := im.batch(s, nil)
				b.Seal = true
				seal.LogIndex, err = im.send(s, b)
			} else {
				left++
			}
			req.Seals = append(req.Seals, seal)
			return err
		})
		if left == 0 {
			t.Fatal("the import has touched every shard")
		}
		if _, err := im.via.Commit(call(t), req); err != nil {
			t.Fatal(err)
		}
		if err := visible(n, "p."+name); err != nil {
			t.Error(err)
		}
	}
}
