package tracing

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"
)

// config holds what the standard OTEL_* variables can set.
type config struct {
	headers        []pair
	gzip           bool
	tls            *tls.Config   // nil unless a certificate is set
	requestTimeout time.Duration // of one attempt; zero is none
	firstBackoff   time.Duration
	resource       map[string]string
	batch          batchConfig
}

type pair struct{ key, value string }

// environment reads variables. It logs and ignores invalid ones, without their values (TR4).
type environment struct {
	getenv func(string) string
	logger *slog.Logger
}

// exporterPrefixes start the names of exporter variables. The later one takes precedence.
var exporterPrefixes = []string{"OTEL_EXPORTER_OTLP_", "OTEL_EXPORTER_OTLP_TRACES_"}

func (e environment) config() config {
	c := config{requestTimeout: 10 * time.Second, firstBackoff: 5 * time.Second,
		resource: e.resource(), batch: e.batch(), tls: e.tls()}
	for _, prefix := range exporterPrefixes {
		if e.get(prefix+"HEADERS") != "" {
			c.headers = e.headers(prefix + "HEADERS")
		}
		if v := e.get(prefix + "COMPRESSION"); v != "" {
			c.gzip = v == "gzip"
		}
		c.requestTimeout = e.millis(prefix+"TIMEOUT", c.requestTimeout)
	}
	return c
}

func (e environment) get(name string) string { return strings.TrimSpace(e.getenv(name)) }

func (e environment) warn(name string, err error) {
	e.logger.Warn("ignoring an invalid tracing setting", "variable", name, "err", err)
}

func (e environment) integer(name string, minimum, fallback int) int {
	v := e.get(name)
	if v == "" {
		return fallback
	}
	n, err := strconv.ParseInt(v, 10, 32)
	if err != nil || int(n) < minimum {
		e.warn(name, errors.New("want a 32-bit integer of at least "+strconv.Itoa(minimum)))
		return fallback
	}
	return int(n)
}

func (e environment) millis(name string, fallback time.Duration) time.Duration {
	return time.Duration(e.integer(name, 0, int(fallback.Milliseconds()))) * time.Millisecond
}

func (e environment) batch() batchConfig {
	const defaultBatchSize = 512
	c := batchConfig{
		queueSize: e.integer("OTEL_BSP_MAX_QUEUE_SIZE", 1, 2048),
		batchSize: e.integer("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1, defaultBatchSize),
		delay:     max(time.Millisecond, e.millis("OTEL_BSP_SCHEDULE_DELAY", 5*time.Second)),
		timeout:   e.millis("OTEL_BSP_EXPORT_TIMEOUT", 30*time.Second),
	}
	if c.batchSize > c.queueSize {
		c.batchSize = min(defaultBatchSize, c.queueSize)
	}
	return c
}

// pairs parses a list of key=value entries, separated by commas.
func (e environment) pairs(name string) []pair {
	var out []pair
	for entry := range strings.SplitSeq(e.get(name), ",") {
		key, value, found := strings.Cut(entry, "=")
		if key = strings.TrimSpace(key); found && key != "" {
			out = append(out, pair{key, strings.TrimSpace(value)})
		} else if strings.TrimSpace(entry) != "" {
			e.warn(name, errors.New("an entry is not key=value"))
		}
	}
	return out
}

func (e environment) resource() map[string]string {
	attributes := map[string]string{}
	for _, p := range e.pairs("OTEL_RESOURCE_ATTRIBUTES") {
		if decoded, err := url.PathUnescape(p.value); err == nil {
			p.value = decoded
		}
		attributes[p.key] = p.value
	}
	return attributes
}

func (e environment) headers(name string) []pair {
	var out []pair
	for _, p := range e.pairs(name) {
		value, err := url.PathUnescape(p.value)
		value = strings.TrimSpace(value)
		if err != nil || strings.ContainsFunc(p.key, notToken) || strings.ContainsFunc(value, isControl) {
			e.warn(name, errors.New("an entry is not a percent-encoded HTTP header"))
			continue
		}
		out = append(out, pair{p.key, value})
	}
	return out
}

// notToken reports whether r is illegal in a header name.
func notToken(r rune) bool {
	return r <= ' ' || r > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, r)
}

// isControl reports whether r is illegal in a header value.
func isControl(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }

func (e environment) tls() *tls.Config {
	c := &tls.Config{}
	for _, prefix := range exporterPrefixes {
		if file := e.get(prefix + "CERTIFICATE"); file != "" {
			if roots, err := loadRoots(file); err != nil {
				e.warn(prefix+"CERTIFICATE", err)
			} else {
				c.RootCAs = roots
			}
		}
		certFile, keyFile := e.get(prefix+"CLIENT_CERTIFICATE"), e.get(prefix+"CLIENT_KEY")
		if certFile == "" || keyFile == "" {
			continue
		}
		if cert, err := tls.LoadX509KeyPair(certFile, keyFile); err != nil {
			e.warn(prefix+"CLIENT_CERTIFICATE", err)
		} else {
			c.Certificates = []tls.Certificate{cert}
		}
	}
	if c.RootCAs == nil && c.Certificates == nil {
		return nil
	}
	return c
}

func loadRoots(file string) (*x509.CertPool, error) {
	pem, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, errors.New(file + " holds no PEM certificate")
	}
	return roots, nil
}
