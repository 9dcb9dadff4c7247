package plan

import (
	"slices"
	"testing"
)

func TestNameCandidates(t *testing.T) {
	for qualified, name := range map[string]string{"shop.Store.put": "put", "web/app.js": "app.js",
		"web/.lintrc.js": ".lintrc.js", "a/.github": ".github", ".env.py": ".env.py",
		"pages/[...slug].ts": "[...slug].ts", "geo.Vec./": "/", "geo.Range...": ".."} {
		if got := NameCandidates(qualified); !slices.Contains(got, name) {
			t.Errorf("%s: %q lacks %q", qualified, got, name)
		}
	}
}
