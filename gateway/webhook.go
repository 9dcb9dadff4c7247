package gateway

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
)

const (
	webhookLimit = 25 << 20 // GitHub's
	// signatureWindow is how far the time in a GitLab signature may be from ours.
	signatureWindow = 5 * time.Minute
)

// Webhooks configure push webhooks. The files are read for each delivery.
type Webhooks struct {
	// SecretFile has the accepted secrets, one per line. Empty turns webhooks off.
	SecretFile string
	// TokenFile has the API token that queues syncs. If it is empty, Token is used, or none.
	TokenFile, Token string
}

// verifier reports whether a delivery was made with a secret.
type verifier func(h http.Header, body []byte, secret string) bool

func verifyGitHub(h http.Header, body []byte, secret string) bool {
	want := "sha256=" + hex.EncodeToString(sign([]byte(secret), body))
	return hmac.Equal([]byte(h.Get("X-Hub-Signature-256")), []byte(want))
}

// verifyGitLab accepts a secret token, or a signature by a signing token (Standard Webhooks).
func verifyGitLab(h http.Header, body []byte, secret string) bool {
	encoded, signing := strings.CutPrefix(secret, "whsec_")
	if !signing {
		got, want := sha256.Sum256([]byte(h.Get("X-Gitlab-Token"))), sha256.Sum256([]byte(secret))
		return hmac.Equal(got[:], want[:])
	}
	key, err := base64.StdEncoding.DecodeString(encoded)
	sent, _ := strconv.ParseInt(h.Get("Webhook-Timestamp"), 10, 64)
	if err != nil || len(key) == 0 || time.Since(time.Unix(sent, 0)).Abs() > signatureWindow {
		return false
	}
	message := fmt.Appendf(nil, "%s.%d.%s", h.Get("Webhook-Id"), sent, body)
	want := []byte("v1," + base64.StdEncoding.EncodeToString(sign(key, message)))
	return slices.ContainsFunc(strings.Fields(h.Get("Webhook-Signature")),
		func(got string) bool { return hmac.Equal([]byte(got), want) })
}

func sign(key, message []byte) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write(message)
	return mac.Sum(nil)
}

func (g *gateway) webhookRoutes() []*route {
	hook := func(name, eventHeader string, verify verifier, pushEvents ...string) *route {
		serve := func(w http.ResponseWriter, r *http.Request) error {
			body, err := g.verified(w, r, verify)
			if err != nil {
				return err
			}
			jobs := []render.Message{}
			if slices.Contains(pushEvents, r.Header.Get(eventHeader)) {
				if jobs, err = g.sync(r.Context(), body); err != nil {
					return err
				}
			}
			return writeJSON(w, http.StatusOK, object{"jobs": jobs})
		}
		return &route{method: http.MethodPost, path: "/" + strings.ToLower(name), access: signed,
			bodyLimit: webhookLimit, serve: serve, summary: "Queue a sync for a push on " + name,
			describe: func(d *document, operation object) {
				operation["security"] = []object{}
				accept(operation, typed("object"))
				respond(operation, "200", d.jobs())
			}}
	}
	return []*route{hook("GitHub", "X-GitHub-Event", verifyGitHub, "push"),
		hook("GitLab", "X-Gitlab-Event", verifyGitLab, "Push Hook", "Tag Push Hook", "System Hook")}
}

// verified returns the body of a delivery that was made with one of the secrets.
func (g *gateway) verified(w http.ResponseWriter, r *http.Request, verify verifier) (
	[]byte, error) {
	if g.Webhooks.SecretFile == "" {
		return nil, graph.Errorf(op, graph.KindForbidden, "webhooks are off").
			WithRemedy("set --webhook-secret-file")
	}
	secrets, err := g.secretLines(g.Webhooks.SecretFile)
	if err != nil {
		return nil, err
	}
	body, err := readBody(w, r)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(secrets, func(s string) bool { return verify(r.Header, body, s) }) {
		return nil, graph.Errorf(op, graph.KindUnauthorized, "the signature is missing or wrong")
	}
	return body, nil
}

// secretLines returns the lines of a file that are not blank; there is at least one.
func (g *gateway) secretLines(path string) (lines []string, err error) {
	data, err := os.ReadFile(path)
	for line := range strings.Lines(strings.TrimPrefix(string(data), "\uFEFF")) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		g.Logger.Error("a webhook file is empty or unreadable", "path", path, "err", err)
		return nil, graph.Errorf(op, graph.KindUnavailable, "webhooks are misconfigured").
			WithRemedy("the gateway's log has the details")
	}
	return lines, nil
}

// push is what a sync needs of a push event. GitHub describes the project under "repository".
type push struct {
	Ref        string  `json:"ref"`
	After      string  `json:"after"`
	Repository project `json:"repository"`
	Project    project `json:"project"`
}

type project struct {
	DefaultBranch string `json:"default_branch"`
	CloneURL      string `json:"clone_url"`
	SSHURL        string `json:"ssh_url"`
	GitHTTPURL    string `json:"git_http_url"`
	GitSSHURL     string `json:"git_ssh_url"`
}

func parsePush(body []byte) (*push, error) {
	if form, ok := strings.CutPrefix(string(body), "payload="); ok { // GitHub's default encoding
		text, _ := url.QueryUnescape(form) // empty if it is malformed
		body = []byte(text)
	}
	p := new(push)
	if err := json.Unmarshal(body, p); err != nil {
		return nil, invalid("the body is not a push event: %.300s", err)
	}
	return p, nil
}

// moves reports whether the push changed the branch or tag that a source follows.
func (p *push) moves(s *adminv1.Source) bool {
	ref := cmp.Or(s.GetRef(), p.Project.DefaultBranch, p.Repository.DefaultBranch)
	deleted := strings.Trim(p.After, "0") == ""
	if deleted || p.Ref != ref && p.Ref != "refs/heads/"+ref && p.Ref != "refs/tags/"+ref {
		return false
	}
	return slices.ContainsFunc([]string{p.Repository.CloneURL, p.Repository.SSHURL,
		p.Project.GitHTTPURL, p.Project.GitSSHURL},
		func(u string) bool { return u != "" && remoteOf(u) == remoteOf(s.GetUrl()) })
}

// remoteOf reduces the HTTP and SSH addresses of a repository to the same host and path.
func remoteOf(address string) string {
	if u, err := url.Parse(address); err == nil && strings.Contains(address, "://") {
		address = u.Hostname() + u.Path
	} else if host, path, ok := strings.Cut(address, ":"); ok { // git@host:path
		address = host[strings.LastIndexByte(host, '@')+1:] + "/" + strings.TrimPrefix(path, "/")
	}
	return strings.ToLower(strings.TrimSuffix(strings.TrimSuffix(address, "/"), ".git"))
}

// sync queues a job for each source that a push concerns. The payload only selects among known
// sources: no address or revision is taken from it, so a replayed delivery is harmless.
func (g *gateway) sync(ctx context.Context, body []byte) ([]render.Message, error) {
	event, err := parsePush(body)
	if err != nil {
		return nil, err
	}
	token := g.Webhooks.Token
	if g.Webhooks.TokenFile != "" {
		lines, err := g.secretLines(g.Webhooks.TokenFile)
		if err != nil {
			return nil, err
		}
		token = lines[0]
	}
	if token != "" {
		ctx = codegraph.WithAuthToken(ctx, token)
	}
	sources, err := g.Client.Sources(ctx, "")
	if err != nil {
		return nil, err
	}
	jobs := []render.Message{}
	for _, s := range sources.GetSources() {
		if !event.moves(s) {
			continue
		}
		resp, err := g.Client.AddJob(ctx, &adminv1.AddJobRequest{Repo: s.GetRepo()})
		if err != nil {
			return nil, err
		}
		jobs = append(jobs, render.Message{Proto: &adminv1.Job{Id: resp.GetJob().GetId(),
			State: resp.GetJob().GetState(), Operation: resp.GetJob().GetOperation(),
			Source: &adminv1.Source{Repo: s.GetRepo()}}})
	}
	return jobs, nil
}
