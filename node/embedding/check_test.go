package embedding

import (
	"fmt"
	"strings"
	"testing"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/embed"
)

func TestCheck(t *testing.T) {
	missing := "model2vec:" + t.TempDir()
	r := NewRegistry(Options{Allowed: []string{missing}})
	for _, c := range []struct{ spec, id, want string }{
		{builtinSpec, embed.BuiltinID, ""},
		{builtinSpec, "another", "the stored vectors are of"},
		{missing, "m", "no such file"},
		{"model2vec:/unlisted", "m", "--embedding-models"},
	} {
		got := &peerv1.CheckModelResponse{Pending: true}
		for got.GetPending() {
			got = r.Check(t.Context(), &peerv1.CheckModelRequest{Spec: c.spec, Id: c.id})
		}
		if (got.GetError() == "") != (c.want == "") || !strings.Contains(got.GetError(), c.want) {
			t.Errorf("%s as %s: %v; want %q", c.spec, c.id, got, c.want)
		}
	}
	if len(r.loaded) > 0 {
		t.Errorf("checks have changed the loaded models: %v", r.loaded)
	}
}

func TestDiagnose(t *testing.T) {
	problems, warnings := Diagnose(
		cluster.Embedding{Active: []cluster.EmbeddingModel{{Spec: builtinSpec}, {Spec: "next"}}},
		func(*peerv1.CheckModelRequest) map[string]*peerv1.CheckModelResponse {
			return map[string]*peerv1.CheckModelResponse{"a": {}, "b": {Error: "gone"},
				"c": {Error: "gone"}, "d": nil, "e": {Pending: true}}
		})
	if len(problems) != 1 ||
		problems[0].GetText() != "nodes b, c cannot load embedding model next: gone" ||
		!strings.Contains(fmt.Sprint(warnings), "whether nodes d, e can") {
		t.Errorf("problems %v, warnings %v", problems, warnings)
	}
}
