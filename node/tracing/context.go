package tracing

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"
)

// W3C trace flags.
const (
	flagSampled = 1 << iota
	flagRandom
	knownFlags = flagSampled | flagRandom
)

// spanContext identifies a span. The zero value means that there is none.
type spanContext struct {
	traceID [16]byte
	spanID  [8]byte
	flags   byte
	remote  bool // it came from another process
}

func (c spanContext) valid() bool   { return c.traceID != [16]byte{} && c.spanID != [8]byte{} }
func (c spanContext) sampled() bool { return c.flags&flagSampled != 0 }

type contextKey struct{}

func withSpanContext(ctx context.Context, c spanContext) context.Context {
	return context.WithValue(ctx, contextKey{}, c)
}

func spanContextFrom(ctx context.Context) spanContext {
	c, _ := ctx.Value(contextKey{}).(spanContext)
	return c
}

// traceparent formats c as a W3C traceparent header.
func (c spanContext) traceparent() string {
	return fmt.Sprintf("00-%x-%x-%02x", c.traceID[:], c.spanID[:], c.flags)
}

// parseTraceparent parses a W3C traceparent header. Versions after 00 may add fields and flags,
// which are ignored.
func parseTraceparent(header string) (spanContext, bool) {
	var version, flags [1]byte
	c := spanContext{remote: true}
	fields := strings.SplitN(header, "-", 5)
	if len(fields) < 4 || !decodeHex(version[:], fields[0]) || !decodeHex(c.traceID[:], fields[1]) ||
		!decodeHex(c.spanID[:], fields[2]) || !decodeHex(flags[:], fields[3]) {
		return spanContext{}, false
	}
	c.flags = flags[0] & knownFlags
	extended := len(fields) > 4 || c.flags != flags[0]
	if !c.valid() || version[0] == 0xff || version[0] == 0 && extended {
		return spanContext{}, false
	}
	return c, true
}

// decodeHex reports whether s is lowercase hexadecimal that fills dst exactly.
func decodeHex(dst []byte, s string) bool {
	if len(s) != 2*len(dst) || strings.ContainsAny(s, "ABCDEF") {
		return false
	}
	_, err := hex.Decode(dst, []byte(s))
	return err == nil
}
