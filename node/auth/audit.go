package auth

import (
	"context"
	"log/slog"
	"os"
	"strings"
	"sync"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

const (
	maxAuditText = 1024
	// deniedPerSecond limits the entries that unknown callers can cause.
	deniedPerSecond = 100
)

// Audit records administrative, destructive and denied calls.
type Audit struct {
	path      string
	nodeLog   *slog.Logger
	anonymous *rate.Limiter

	mu      sync.Mutex
	file    *os.File
	handler slog.Handler
	dropped int
}

// OpenAudit appends JSON lines to a file, or to the node's log if path is empty.
func OpenAudit(path string, nodeLog *slog.Logger) (*Audit, error) {
	a := &Audit{path: path, nodeLog: nodeLog, handler: nodeLog.Handler(),
		anonymous: rate.NewLimiter(deniedPerSecond, deniedPerSecond)}
	return a, a.Reopen()
}

// Reopen continues in a new file after the old one was renamed.
func (a *Audit) Reopen() error {
	if a.path == "" {
		return nil
	}
	f, err := os.OpenFile(a.path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return graph.Errorf(op, graph.KindInvalid, "audit-log-file: %w", err)
	}
	return a.use(f, slog.NewJSONHandler(f, nil))
}

// Close closes the file. Later entries go to the node's log.
func (a *Audit) Close() error { return a.use(nil, a.nodeLog.Handler()) }

func (a *Audit) use(f *os.File, h slog.Handler) (err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.file != nil {
		err = a.file.Close()
	}
	a.file, a.handler = f, h
	return err
}

// write bypasses the log level. An entry that the file does not take goes to the node's log.
func (a *Audit) write(ctx context.Context, r slog.Record, limited bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if limited && !a.anonymous.Allow() {
		a.dropped++
		return
	}
	if a.dropped > 0 {
		r.Add("dropped_before", a.dropped)
		a.dropped = 0
	}
	if err := a.handler.Handle(ctx, r); err != nil {
		r.Add("audit_log_error", err.Error())
		_ = a.nodeLog.Handler().Handle(ctx, r)
	}
}

// Destructive has the call audited, for handlers that find out only while they run.
func Destructive(ctx context.Context) {
	if c := callOf(ctx); c != nil {
		c.audited = true
	}
}

// record writes the audit entry of a call that needs one.
func (c *Call) record(err error) {
	outcome := "ok"
	switch {
	case denied(err):
		outcome = "denied"
		c.guard.Denied.Add(1)
	case !c.audited && !c.policy.audited:
		return
	case err != nil:
		outcome = "failed"
	}
	r := slog.NewRecord(c.guard.Now(), slog.LevelInfo, "audit", 0)
	r.Add("user", c.caller.Name, "auth", c.caller.Method, "address", address(c.ctx),
		"method", strings.TrimPrefix(c.method, "/"), "outcome", outcome)
	if c.caller.TokenID != "" {
		r.Add("token_id", c.caller.TokenID)
	}
	if text := describe(c.request); text != "" {
		r.Add("request", safetext.Clip(safetext.RedactURLs(text), maxAuditText))
	}
	if err != nil {
		r.Add("error", safetext.Clip(safetext.RedactURLs(err.Error()), maxAuditText))
	}
	c.guard.Audit.write(c.ctx, r, denied(err) && !c.caller.Identified())
}

// describe returns what an audit entry keeps of a request: never rows, parameters or secrets.
func describe(req any) string {
	switch r := req.(type) {
	case *ingestv1.OpenRequest:
		req = &ingestv1.OpenRequest{Repo: r.GetRepo(), Revision: r.GetRevision(),
			Delete: r.GetDelete(), Replace: r.GetReplace()}
	case *adminv1.RevokeTokenRequest:
		req = &adminv1.RevokeTokenRequest{Id: tokenID(r.GetId())}
	case *writev1.MutateRequest, *writev1.MutateManyRequest:
		return ""
	case interface{ GetQuery() string }:
		return r.GetQuery()
	case interface{ GetBatch() []byte }, interface{ GetTexts() []string }:
		return ""
	}
	m, ok := req.(proto.Message)
	if !ok || proto.Size(m) > 64*maxAuditText {
		return ""
	}
	b, _ := protojson.MarshalOptions{UseProtoNames: true}.Marshal(m) // empty on failure
	return string(b)
}
