package tracing

import (
	"regexp"
	"strings"
	"testing"

	collectorv1 "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/protobuf/proto"
)

// FuzzTraceparent compares the parser with the header's grammar.
func FuzzTraceparent(f *testing.F) {
	for _, seed := range []string{"", "00-" + ids + "-01", "00-" + ids + "-01-x", "00-" + ids + "-09",
		"01-" + ids + "-ff-x-y", "ff-" + ids + "-01", "00-" + strings.ToUpper(ids) + "-01",
		"00-" + traceHex + "-0000000000000000-01", "00-" + strings.Repeat("0", 32) + ids[32:] + "-01"} {
		f.Add(seed)
	}
	const idsPattern = `-[0-9a-f]{32}-[0-9a-f]{16}-`
	grammar := regexp.MustCompile(`(?s)^[0-9a-f]{2}` + idsPattern + `[0-9a-f]{2}(-.*)?$`)
	versionZero := regexp.MustCompile(`^00` + idsPattern + `0[0-3]$`)
	f.Fuzz(func(t *testing.T, header string) {
		want := grammar.MatchString(header) && header[:2] != "ff" &&
			(header[:2] != "00" || versionZero.MatchString(header)) &&
			strings.Trim(header[3:35], "0") != "" && strings.Trim(header[36:52], "0") != ""
		c, ok := parseTraceparent(header)
		if ok != want {
			t.Fatalf("%q accepted: %t", header, ok)
		}
		if again, _ := parseTraceparent(c.traceparent()); again != c ||
			ok && c.traceparent()[2:53] != header[2:53] {
			t.Errorf("%q became %q", header, c.traceparent())
		}
	})
}

// FuzzResponse feeds the parsers of a collector's response arbitrary and well-formed input.
func FuzzResponse(f *testing.F) {
	f.Add([]byte("\x0a\x05\x08"), int64(3))
	f.Add([]byte("99999999999999999999"), int64(0))
	f.Add([]byte("Mon, 02 Jan 2006 15:04:05 GMT"), int64(-1))
	f.Fuzz(func(t *testing.T, data []byte, rejected int64) {
		rejectedSpans(data)
		if d := retryAfter(string(data)); d < 0 {
			t.Errorf("Retry-After %q is %v", data, d)
		}
		body, err := proto.Marshal(&collectorv1.ExportTraceServiceResponse{
			PartialSuccess: &collectorv1.ExportTracePartialSuccess{RejectedSpans: rejected}})
		must(t, err)
		if got := rejectedSpans(append(message{}.bytes(9, data), body...)); got != rejected {
			t.Errorf("%d rejected spans, want %d", got, rejected)
		}
	})
}
