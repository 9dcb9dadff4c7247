package checkout

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// A local source that is a partial clone cannot send the files of all its commits. Its clone is
// partial too, and fetches the files of each commit before checking it out.
const (
	partialRemote = "partial"
	blobsPerFetch = 2000
)

// Shallow reports whether the clone's history is cut off, as its source's is.
func (k *Clone) Shallow() bool {
	_, err := os.Stat(filepath.Join(k.dir, ".git", "shallow"))
	return err == nil
}

func (k *Clone) isPartial(ctx context.Context) bool {
	if k.src.protocol() != "file" {
		return false
	}
	remote, err := k.git(ctx, "config", "extensions.partialClone")
	return err == nil && remote == partialRemote
}

func (k *Clone) becomePartial(ctx context.Context) error {
	_, err := k.git(ctx, "config", "extensions.partialClone", partialRemote)
	return err
}

// partialFetch returns the arguments of a fetch without blobs. The remote is not stored, because
// ingest would name the repository after it.
func (k *Clone) partialFetch() []string {
	const remote = "remote." + partialRemote
	return []string{"-c", remote + ".url=" + k.src.URL, "-c", remote + ".promisor=true",
		"-c", remote + ".partialCloneFilter=blob:none", "fetch", "--filter=blob:none"}
}

// lacksObjects reports whether a fetch failed because a local source is incomplete.
func (k *Clone) lacksObjects(err error) bool {
	failed, ok := errors.AsType[*gitError](err)
	return ok && k.src.protocol() == "file" &&
		failed.says("possible repository corruption", "from promisor remote")
}

func (k *Clone) incomplete(what string, err error) error {
	return graph.Errorf(op, graph.KindNotFound, "%s lacks %s, as a partial clone or a damaged "+
		"repository does: %w", k.src.URL, what, err).
		WithRemedy("fetch it again without a filter, or add its remote's URL instead")
}

// fetchBlobs gets the files of a commit that a partial clone does not have yet.
func (k *Clone) fetchBlobs(ctx context.Context, commit string) error {
	if !k.isPartial(ctx) {
		return nil
	}
	objects, err := k.git(ctx, "rev-list", "--objects", "--no-object-names", "--missing=print",
		commit+"^{tree}")
	if err != nil {
		return k.explain(err)
	}
	var missing []string
	for object := range strings.FieldsSeq(objects) {
		if id, ok := strings.CutPrefix(object, "?"); ok {
			missing = append(missing, id)
		}
	}
	for ids := range slices.Chunk(missing, blobsPerFetch) {
		err := k.run(ctx, io.Discard, nil, slices.Concat(
			[]string{"-c", "fetch.negotiationAlgorithm=noop"}, k.partialFetch(),
			[]string{"--quiet", "--no-tags", "--no-recurse-submodules", "--", partialRemote}, ids)...)
		if failed, ok := errors.AsType[*gitError](err); k.lacksObjects(err) ||
			ok && failed.says("not our ref") {
			return k.incomplete("files of commit "+commit, err)
		}
		if err != nil {
			return k.explain(err)
		}
	}
	return nil
}
