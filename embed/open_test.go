package embed

import (
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func TestCheckSpec(t *testing.T) {
	for _, spec := range []string{"builtin", "model2vec:/no/such dir", "model2vec:org/name",
		"openai:nomic:v1.5@http://localhost:11434/v1", "openai:@cf/bge@https://example.com"} {
		check(t, CheckSpec(spec))
	}
	for _, spec := range []string{"", secret, "builtin:", "model2vec:", "model2vec:a\nb", "openai:m",
		"openai:@http://h", "openai:m@ftp://h", "openai:m@httpx://h", "openai:m@http://",
		"openai:m@http://u:" + secret + "@h", "openai:m@http://h?key=" + secret,
		"openai:m@http://h:" + secret, "openai:" + strings.Repeat("m", 101) + "@http://h",
		"model2vec:" + strings.Repeat("x", maxSpecBytes)} {
		wantError(t, CheckSpec(spec), graph.KindInvalid, "use builtin")
	}
}

func FuzzSpec(f *testing.F) {
	f.Add("openai:m@http://localhost:1/v1")
	f.Fuzz(func(t *testing.T, spec string) {
		if s, err := parseSpec(spec); err == nil && s.provider == "openai" {
			if id := (&endpoint{model: s.name, dim: MaxDim}).ID(); len(id) > 128 || s.base.User != nil {
				t.Fatalf("accepted %q", spec)
			}
		}
	})
}
