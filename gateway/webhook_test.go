package gateway

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

func TestSignatures(t *testing.T) {
	// Computed with: printf '{}' | openssl dgst -sha256 -hmac s3cret
	github := http.Header{"X-Hub-Signature-256": {
		"sha256=adbde1ce40c89c14215687d5d762a47df6dfaefcfad61e2e86718ffc8498571b"}}
	key := "whsec_" + base64.StdEncoding.EncodeToString([]byte("key"))
	gitlab := func(at time.Time) http.Header {
		mac := sign([]byte("key"), fmt.Appendf(nil, "id.%d.{}", at.Unix()))
		return http.Header{"Webhook-Id": {"id"}, "Webhook-Timestamp": {fmt.Sprint(at.Unix())},
			"Webhook-Signature": {"v1,old v1," + base64.StdEncoding.EncodeToString(mac)}}
	}
	for name, c := range map[string]struct {
		verify       verifier
		header       http.Header
		body, secret string
		want         bool
	}{
		"GitHub":              {verifyGitHub, github, "{}", "s3cret", true},
		"other body":          {verifyGitHub, github, "{ }", "s3cret", false},
		"other secret":        {verifyGitHub, github, "{}", "secret", false},
		"unsigned":            {verifyGitHub, nil, "{}", "s3cret", false},
		"GitLab token":        {verifyGitLab, http.Header{"X-Gitlab-Token": {"t"}}, "{}", "t", true},
		"no token":            {verifyGitLab, nil, "{}", "t", false},
		"GitLab signature":    {verifyGitLab, gitlab(time.Now()), "{}", key, true},
		"signed another body": {verifyGitLab, gitlab(time.Now()), "[]", key, false},
		"signed long ago":     {verifyGitLab, gitlab(time.Now().Add(-time.Hour)), "{}", key, false},
	} {
		if got := c.verify(c.header, []byte(c.body), c.secret); got != c.want {
			t.Errorf("%s: verified = %v", name, got)
		}
	}
}

func TestPushSelectsSources(t *testing.T) {
	github := func(ref, after string) string {
		return fmt.Sprintf(`{"ref": %q, "after": %q, "repository": {"default_branch": "main",
			"clone_url": "https://git.example/Team/app.git"}}`, ref, after)
	}
	const gitlab = `{"ref": "refs/heads/trunk", "after": "a1", "repository": {"name": "app"},
		"project": {"default_branch": "trunk", "git_ssh_url": "git@git.example:team/app.git"}}`
	const app = "https://git.example/team/app"
	main := github("refs/heads/main", "a1")
	for i, c := range []struct {
		body, url, ref string
		want           bool
	}{
		{main, app, "", true},
		{"payload=" + url.QueryEscape(main), app, "", true},
		{main, "git@git.example:team/app.git", "main", true},
		{main, "ssh://git@git.example:2222/team/app.git/", "", true},
		{main, app + "2", "", false},
		{main, "https://other.example/team/app", "", false},
		{main, app, "release", false},
		{github("refs/heads/feature", "a1"), app, "", false},
		{github("refs/tags/v1", "a1"), app, "v1", true},
		{github("refs/heads/main", "0000000"), app, "", false},
		{gitlab, app, "", true},
		{`{"after": "a1"}`, "", "", false},
	} {
		p, err := parsePush([]byte(c.body))
		if err != nil || p.moves(&adminv1.Source{Url: c.url, Ref: c.ref}) != c.want {
			t.Errorf("case %d, %s at %q: want %v; error %v", i, c.url, c.ref, c.want, err)
		}
	}
}
