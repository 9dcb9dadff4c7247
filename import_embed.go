package codegraph

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/vectorize"
)

const (
	// embedBatch is how many texts are embedded at a time.
	embedBatch = 32
	// queuedSymbols is how many symbols wait for their vectors, so that most batches are full.
	queuedSymbols = 8 * embedBatch

	// rateLimitWait is how long an import waits for a provider that accepts nothing. Providers count
	// per minute, and count refused requests too.
	rateLimitWait    = 3 * time.Minute
	rateLimitBackoff = 2 * time.Second
	rateLimitPause   = 20 * time.Second // the longest
)

// pendingFile is a file whose rows are written once its document has all vectors.
type pendingFile struct {
	ref  document.Ref
	doc  *document.Document
	rows []graph.Row // apart from the document's
}

// embedQueue collects files, so that small ones share requests to the model.
type embedQueue struct {
	mu      sync.Mutex
	files   []pendingFile
	symbols int
}

// add returns the queued files if there are enough of them.
func (q *embedQueue) add(f pendingFile) (full []pendingFile) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.files, q.symbols = append(q.files, f), q.symbols+len(f.doc.Symbols)
	if q.symbols >= queuedSymbols {
		full, q.files, q.symbols = q.files, nil, 0
	}
	return full
}

func (q *embedQueue) drain() (rest []pendingFile) {
	q.mu.Lock()
	defer q.mu.Unlock()
	rest, q.files, q.symbols = q.files, nil, 0
	return rest
}

// putFile writes a file now, or queues it if a node has to embed it.
func (im *Import) putFile(ctx context.Context, f pendingFile) error {
	remote := func(m *ingestv1.Model) bool { return m.GetId() != embed.BuiltinID }
	if len(f.doc.Symbols) > 0 && slices.ContainsFunc(im.resp.GetSearch().GetModels(), remote) {
		return im.mustWriteFiles(ctx, im.queue.add(f))
	}
	return im.mustWriteFiles(ctx, []pendingFile{f})
}

// mustWriteFiles fails the import on an error: no file may be committed without its rows.
func (im *Import) mustWriteFiles(ctx context.Context, files []pendingFile) error {
	_, err := im.writeFiles(ctx, files)
	if err != nil {
		im.fail(err)
	}
	return err
}

// writeFiles writes files with the vectors of exactly the wanted models. If embedding fails, it
// still writes the files that have all vectors. It returns how many it wrote.
func (im *Import) writeFiles(ctx context.Context, files []pendingFile) (written int, err error) {
	models := im.resp.GetSearch().GetModels()
	var failure error
	for _, m := range models {
		if failure == nil {
			failure = im.addVectors(ctx, m, files)
		}
	}
	for _, f := range files {
		var wanted []document.Vectors
		for _, m := range models {
			v := document.Vectors{Model: m.GetId(), Dim: int(m.GetDimensions())}
			var ok bool
			if v.Codes, ok = f.doc.Codes(v.Model, v.Dim); ok {
				wanted = append(wanted, v)
			}
		}
		if len(wanted) < len(models) {
			continue
		}
		f.doc.Vectors = wanted
		rows, err := f.doc.Rows(f.ref)
		if err == nil {
			err = im.write(ctx, append(f.rows, rows...))
		}
		if err != nil {
			return written, err
		}
		written++
	}
	return written, failure
}

// addVectors gives a model's vectors to the documents that lack them. Batches span documents.
func (im *Import) addVectors(ctx context.Context, m *ingestv1.Model, files []pendingFile) error {
	dim := int(m.GetDimensions())
	var waiting []*document.Document
	var symbols []embed.Symbol
	for _, f := range files {
		if _, ok := f.doc.Codes(m.GetId(), dim); ok {
			continue
		}
		waiting = append(waiting, f.doc)
		for i := range f.doc.Symbols {
			s := &f.doc.Symbols[i]
			symbols = append(symbols, embed.Symbol{Name: s.Name, Container: s.Container,
				Path: f.doc.Path, Signature: s.Signature, Doc: s.Doc, Body: f.doc.Body(s)})
		}
	}
	codes := make([]int8, 0, len(symbols)*dim)
	for _, d := range waiting {
		size := len(d.Symbols) * dim
		for len(codes) < size {
			batch := symbols[:min(embedBatch, len(symbols))]
			more, err := im.embed(ctx, m.GetId(), batch)
			if err == nil && len(more) != len(batch)*dim {
				err = graph.Errorf("", graph.KindInternal, "%d bytes for %d vectors", len(more), len(batch))
			}
			if err != nil {
				return graph.Errorf("", graph.KindOf(err), "embedding %s: %w", d.Path, err)
			}
			codes, symbols = append(codes, more...), symbols[len(batch):]
		}
		d.Vectors = append(d.Vectors, document.Vectors{Model: m.GetId(), Dim: dim, Codes: codes[:size]})
		codes = codes[size:]
	}
	return nil
}

// embed runs the built-in model in this process, and any other on a node.
func (im *Import) embed(ctx context.Context, model string, symbols []embed.Symbol) ([]int8, error) {
	texts := make([]string, len(symbols))
	for i, s := range symbols {
		texts[i] = strings.ToValidUTF8(s.Text(), " ")
	}
	if model == embed.BuiltinID {
		return vectorize.Texts(ctx, embed.Builtin(), texts)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(im.ctx, cancel)()
	p := im.client.reading("Embed")
	p.again = func(e *Error) bool { return passing(e) && e.Reason != graph.ReasonProviderLimit }
	req := &ingestv1.EmbedRequest{ModelId: model, Texts: texts}
	var resp *ingestv1.EmbedResponse
	err := im.rateLimit.do(ctx, func() error {
		return im.client.do(ctx, p, func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
			resp, err = ingestv1.NewEmbeddingServiceClient(conn).Embed(ctx, req)
			return err
		})
	})
	if err != nil {
		return nil, im.failed(err)
	}
	return document.ConvertCodes[int8](resp.GetCodes()), nil
}

// rateLimitGate waits out a provider's rate limit. Of the callers that were refused, one at a time
// tries again.
type rateLimitGate struct {
	retrying turn
	accepted atomic.Pointer[time.Time] // when a retry last succeeded
}

func (g *rateLimitGate) do(ctx context.Context, request func() error) error {
	err := request()
	if graph.ReasonOf(err) != graph.ReasonProviderLimit {
		return err
	}
	since, pause := time.Now(), rateLimitBackoff
	g.retrying.Lock() // its holder ends with the import, like every caller
	defer g.retrying.Unlock()
	if accepted := g.accepted.Load(); accepted != nil && accepted.After(since) {
		since, pause = *accepted, 0
	}
	for time.Since(since) < rateLimitWait {
		select {
		case <-ctx.Done():
			return graph.Errorf("Embed", graph.KindCanceled, "stopped waiting: %w", err)
		case <-time.After(pause):
		}
		if err = request(); graph.ReasonOf(err) != graph.ReasonProviderLimit {
			g.accepted.Store(new(time.Now()))
			break
		}
		pause = min(max(2*pause, rateLimitBackoff), rateLimitPause)
	}
	return err
}
