package tracing

import (
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestConfig(t *testing.T) {
	const otlp = "OTEL_EXPORTER_OTLP_"
	for name, tc := range map[string]struct {
		env      map[string]string
		change   func(*config)
		warnings int
	}{
		"defaults": {nil, func(*config) {}, 0},
		"trace variables take precedence": {map[string]string{
			otlp + "HEADERS": "a=1", otlp + "TRACES_HEADERS": "b=2,",
			otlp + "COMPRESSION": "gzip", otlp + "TRACES_COMPRESSION": "none",
			otlp + "TIMEOUT": "1", otlp + "TRACES_TIMEOUT": " 2 "},
			func(c *config) { c.headers, c.requestTimeout = []pair{{"b", "2"}}, 2*time.Millisecond }, 0},
		"batching": {map[string]string{"OTEL_BSP_MAX_QUEUE_SIZE": "9", "OTEL_BSP_EXPORT_TIMEOUT": "0",
			"OTEL_BSP_MAX_EXPORT_BATCH_SIZE": "10", "OTEL_BSP_SCHEDULE_DELAY": "0"},
			func(c *config) { c.batch = batchConfig{9, 9, time.Millisecond, 0} }, 0},
		"invalid values": {map[string]string{"OTEL_BSP_MAX_QUEUE_SIZE": "-1", otlp + "TIMEOUT": "5s",
			otlp + "CERTIFICATE": t.TempDir(),
			otlp + "HEADERS":     "secret,Bearer secret=,a=secret%zz,b=secret%0Ax,ok=1"},
			func(c *config) { c.headers = []pair{{"ok", "1"}} }, 7},
	} {
		want := config{requestTimeout: 10 * time.Second, firstBackoff: 5 * time.Second,
			resource: map[string]string{}, batch: batchConfig{2048, 512, 5 * time.Second, 30 * time.Second}}
		tc.change(&want)
		e, log := testEnvironment(tc.env)
		if got := e.config(); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
		if got := log.String(); strings.Count(got, "\n") != tc.warnings || strings.Contains(got, "secr") {
			t.Errorf("%s: log %q", name, got)
		}
	}
}

// FuzzLists checks that every parsed header is valid HTTP, and that no input reaches the log.
func FuzzLists(f *testing.F) {
	f.Add("a=b%20c, d = e,=,f g=h,i=%0a,j=%ff,k=%")
	name := regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")
	control := regexp.MustCompile(`[\x00-\x08\x0a-\x1f\x7f]`)
	f.Fuzz(func(t *testing.T, list string) {
		list = strings.ReplaceAll(list, "=", "secret=secret")
		e, log := testEnvironment(map[string]string{"OTEL_EXPORTER_OTLP_HEADERS": list,
			"OTEL_RESOURCE_ATTRIBUTES": list})
		for _, h := range e.config().headers {
			if !name.MatchString(h.key) || control.MatchString(h.value) {
				t.Errorf("invalid header %q", h)
			}
		}
		if strings.Contains(log.String(), "secret") {
			t.Errorf("log %q", log)
		}
	})
}
