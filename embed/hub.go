package embed

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/embed/model2vec"
	"github.com/codegraphdb/codegraph/graph"
)

const downloadTimeout = 15 * time.Minute

var hubName = regexp.MustCompile(`^\w[\w.-]*/\w[\w.-]*(@\w[\w.-]*)?$`)

// isHubName accepts ORG/NAME, and ORG/NAME@REVISION unless a directory has that name.
func isHubName(name string) bool {
	if strings.Contains(name, "@") {
		if _, err := os.Stat(name); err == nil {
			return false
		}
	}
	return hubName.MatchString(name)
}

// openFromHub loads a cached model or downloads it. A model enters the cache only after it has
// loaded, and is never refreshed, because new weights would not match the stored vectors.
func openFromHub(ctx context.Context, name, cacheDir string) (Model, error) {
	if cacheDir == "" {
		user, err := os.UserCacheDir()
		if err != nil {
			return nil, cacheError(err)
		}
		cacheDir = filepath.Join(user, "codegraph", "models")
	}
	dir := filepath.Join(cacheDir, "model2vec", name)
	if _, err := os.Stat(dir); err == nil {
		m, err := loadModel2Vec(name, dir)
		if e, ok := errors.AsType[*graph.Error](err); ok {
			return nil, e.WithRemedy("remove %s to download it again", dir)
		}
		return m, err
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return nil, cacheError(err)
	}
	temp, err := os.MkdirTemp(filepath.Dir(dir), ".download-")
	if err != nil {
		return nil, cacheError(err)
	}
	defer func() { _ = os.RemoveAll(temp) }()
	for _, file := range []string{model2vec.TokenizerFile, model2vec.TensorFile} {
		try := func() error { return download(ctx, name, file, temp) }
		if err := defaultRetry.do(ctx, "the model hub", try); err != nil {
			return nil, err
		}
	}
	m, err := loadModel2Vec(name, temp)
	if err != nil {
		return nil, err
	}
	if err := os.Rename(temp, dir); errors.Is(err, fs.ErrExist) { // a concurrent download won
		return loadModel2Vec(name, dir)
	} else if err != nil {
		return nil, cacheError(err)
	}
	return m, nil
}

func download(ctx context.Context, name, file, dir string) error {
	hub := strings.TrimRight(cmp.Or(os.Getenv("HF_ENDPOINT"), "https://huggingface.co"), "/")
	repo, revision, _ := strings.Cut(name, "@")
	req, err := http.NewRequestWithContext(ctx, http.MethodGet,
		hub+"/"+repo+"/resolve/"+cmp.Or(revision, "main")+"/"+file, nil)
	if err != nil || req.URL.Host == "" {
		return errorf(graph.KindInvalid, "HF_ENDPOINT is not a valid URL")
	}
	resp, err := (&http.Client{Timeout: downloadTimeout}).Do(req)
	if err != nil {
		return &transientError{message: networkMessage(err)}
	}
	defer func() { _ = resp.Body.Close() }()
	switch status := resp.StatusCode; {
	case isTransient(status):
		return &transientError{message: statusText(status), wait: retryAfter(resp.Header)}
	case status != http.StatusOK:
		return errorf(graph.KindNotFound, "cannot download %s of model %q from %s: %s",
			file, name, req.URL.Host, statusText(status)).
			WithRemedy("name a public model and one of its revisions, or a directory as ./%s", name)
	case resp.ContentLength > model2vec.MaxFileBytes:
		return errorf(graph.KindLimit, "%s of model %q exceeds %d bytes",
			file, name, model2vec.MaxFileBytes)
	}
	f, err := os.Create(filepath.Join(dir, file))
	if err != nil {
		return cacheError(err)
	}
	_, err = io.Copy(f, io.LimitReader(resp.Body, model2vec.MaxFileBytes+1)) // Load checks the size
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		return nil
	}
	if _, local := errors.AsType[*fs.PathError](err); local {
		return cacheError(err)
	}
	return &transientError{message: networkMessage(err)}
}

func cacheError(err error) error { return errorf(graph.KindUnavailable, "model cache: %w", err) }
