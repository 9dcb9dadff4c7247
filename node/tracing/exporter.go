package tracing

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	protobufType     = "application/x-protobuf"
	maxResponseBytes = 64 << 10
	maxRetryTime     = time.Minute
)

// exporter posts batches of spans to an OTLP/HTTP collector.
type exporter struct {
	client       *http.Client
	url          string
	header       http.Header
	gzip         bool
	resource     []byte // encoded
	firstBackoff time.Duration
}

func newExporter(o Options, c config) (*exporter, error) {
	target := url.URL{Scheme: o.Endpoint.Scheme, Host: o.Endpoint.Host, Path: o.Endpoint.Path}
	if strings.Trim(target.Path, "/") == "" {
		target.Path = "/v1/traces"
	}
	if c.tls != nil && target.Scheme != "https" {
		return nil, errors.New("an OTEL_EXPORTER_OTLP certificate is set, but trace-endpoint is not " +
			"an https URL")
	}
	header := http.Header{"User-Agent": {"codegraphd/" + o.Version}}
	for _, h := range c.headers {
		header.Set(h.key, h.value)
	}
	header.Set("Content-Type", protobufType)
	if c.gzip {
		header.Set("Content-Encoding", "gzip")
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: c.tls,
		DialContext:         (&net.Dialer{Timeout: 30 * time.Second}).DialContext,
		TLSHandshakeTimeout: 10 * time.Second, IdleConnTimeout: 90 * time.Second,
		ForceAttemptHTTP2: true}
	return &exporter{client: &http.Client{Transport: transport, Timeout: c.requestTimeout},
		url: target.String(), header: header, gzip: c.gzip, resource: encodeResource(c.resource),
		firstBackoff: c.firstBackoff}, nil
}

// transientError is a failure that a retry may overcome, at the earliest after the given time.
type transientError struct {
	error
	after time.Duration
}

// export sends a batch, and retries transient failures with exponential backoff.
func (e *exporter) export(ctx context.Context, batch []*span) error {
	body := encodeRequest(e.resource, batch)
	if e.gzip {
		body = compress(body)
	}
	deadline := time.Now().Add(maxRetryTime)
	for backoff := e.firstBackoff; ; backoff += backoff / 2 {
		err := e.post(ctx, body)
		var transient transientError
		if !errors.As(err, &transient) {
			return err
		}
		delay := max(transient.after, backoff/2+rand.N(backoff))
		if delay > time.Until(deadline) || pace.Sleep(ctx, delay) != nil {
			return err
		}
	}
}

func compress(data []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(data) // writes to a buffer do not fail
	_ = w.Close()
	return out.Bytes()
}

// post makes one attempt. Its errors quote nothing from the response (TR4).
func (e *exporter) post(ctx context.Context, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header = e.header.Clone()
	resp, err := e.client.Do(req)
	if err != nil {
		var failure *url.Error
		if errors.As(err, &failure) && (failure.Timeout() || failure.Temporary()) {
			return transientError{error: err}
		}
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	reply, _ := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes)) // the status decides
	if resp.StatusCode/100 == 2 {
		if n := rejectedSpans(reply); n > 0 && resp.Header.Get("Content-Type") == protobufType {
			return fmt.Errorf("%s rejected %d spans", e.url, n)
		}
		return nil
	}
	err = fmt.Errorf("%s returned %d %s", e.url, resp.StatusCode, http.StatusText(resp.StatusCode))
	switch resp.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable,
		http.StatusGatewayTimeout:
		return transientError{err, retryAfter(resp.Header.Get("Retry-After"))}
	}
	return err
}

// retryAfter parses a Retry-After header, in seconds or as a date. It returns zero if it cannot.
func retryAfter(header string) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 32); !errors.Is(err, strconv.ErrSyntax) {
		return time.Duration(seconds) * time.Second // the maximum if out of range
	}
	if date, err := http.ParseTime(header); err == nil {
		return max(0, time.Until(date))
	}
	return 0
}
