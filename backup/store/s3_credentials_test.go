package store

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

// mockAWS is S3, STS and the container and instance metadata services.
type mockAWS struct {
	url        string
	roleStatus atomic.Int32 // of all but S3
	anonymous  atomic.Int32 // requests to S3
}

// startMockAWS points every source of credentials at the mock or at an empty directory.
func startMockAWS(t *testing.T) *mockAWS {
	m := &mockAWS{}
	server := httptest.NewServer(m)
	t.Cleanup(server.Close)
	m.url = server.URL
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("HOME", t.TempDir())
	t.Setenv("AWS_ENDPOINT_URL_STS", m.url)
	t.Setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", m.url)
	return m
}

func (m *mockAWS) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	status := int(m.roleStatus.Load())
	switch {
	case strings.HasPrefix(r.URL.Path, "/public/"):
	case strings.HasPrefix(r.URL.Path, "/private/"):
		if r.Header.Get("Authorization") == "" {
			m.anonymous.Add(1)
		}
		if !strings.Contains(r.Header.Get("Authorization"), "Credential=good/") {
			w.WriteHeader(http.StatusForbidden)
		}
	case status != http.StatusOK:
		w.WriteHeader(status)
	case r.Method == http.MethodPost:
		_, _ = fmt.Fprint(w, `<AssumeRoleWithWebIdentityResponse
xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>good</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
	case strings.HasSuffix(r.URL.Path, "/token"), strings.HasSuffix(r.URL.Path, "-credentials/"):
		_, _ = fmt.Fprint(w, "name")
	default:
		_, _ = fmt.Fprint(w, `{"Code": "Success", "AccessKeyId": "good", "SecretAccessKey": "s"}`)
	}
}

func (m *mockAWS) bucket(t *testing.T, name string) func() error {
	s := open(t, "s3://"+name+"?region=r&endpoint="+m.url)
	return func() error { return s.Put(t.Context(), "d/x", []byte("data")) }
}

func setFile(t *testing.T, variable, text string) {
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv(variable, path)
}

func wantFailure(t *testing.T, err error, kind graph.ErrorKind, text string) {
	t.Helper()
	if !graph.IsKind(err, kind) || !strings.Contains(err.Error(), text) {
		t.Errorf("want %v with %q, got %v: %v", kind, text, graph.KindOf(err), err)
	}
}

func TestFailedRoleLookupIsUnavailable(t *testing.T) {
	for _, role := range []string{"web identity", "container", "instance"} {
		t.Run(role, func(t *testing.T) {
			m := startMockAWS(t)
			switch role {
			case "web identity":
				setFile(t, "AWS_WEB_IDENTITY_TOKEN_FILE", "jwt")
			case "container":
				t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", m.url+"/role")
			}
			put := m.bucket(t, "private")
			m.roleStatus.Store(http.StatusServiceUnavailable)
			wantFailure(t, put(), graph.KindUnavailable, "credentials from the "+role)
			if role != "instance" && m.anonymous.Load() > 0 {
				t.Error("the request was sent without the configured role")
			}
			m.roleStatus.Store(http.StatusOK)
			if err := put(); err != nil {
				t.Errorf("once the role is back: %v", err)
			}
		})
	}
}

func TestWithoutCredentials(t *testing.T) {
	m := startMockAWS(t)
	for _, status := range []int32{http.StatusServiceUnavailable, http.StatusNotFound} {
		m.roleStatus.Store(status)
		if err := m.bucket(t, "public")(); err != nil {
			t.Errorf("an open bucket, with metadata status %d: %v", status, err)
		}
	}
	wantFailure(t, m.bucket(t, "private")(), graph.KindForbidden, "no AWS credentials")

	m.roleStatus.Store(http.StatusOK)
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	wantFailure(t, m.bucket(t, "private")(), graph.KindForbidden, "no AWS credentials")
	t.Setenv("AWS_ACCESS_KEY_ID", "bad")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "s")
	wantFailure(t, m.bucket(t, "private")(), graph.KindForbidden, "bucket's policy")
}

func TestBrokenProfileIsReported(t *testing.T) {
	m := startMockAWS(t)
	t.Setenv("AWS_PROFILE", "p")
	for profile, want := range map[string]string{
		"[profile p]\nrole_arn = arn:aws:iam::1:role/r\nsource_profile = q":   "role_arn",
		"[profile p]\nsso_role_name = r\nsso_account_id = 1\nsso_session = s": "aws sso login",
		"[profile p]\ncredential_process = false x":                           "exit status 1",
		"[profile p]\naws_secret_access_key hunter2":                          "delimiter",
		"[profile q]": "does not exist",
	} {
		setFile(t, "AWS_CONFIG_FILE", profile)
		m.roleStatus.Store(http.StatusNotFound)
		err := m.bucket(t, "private")()
		wantFailure(t, err, graph.KindUnavailable, want)
		if strings.Contains(fmt.Sprint(err), "hunter2") {
			t.Errorf("the error quotes a key: %v", err)
		}
		m.roleStatus.Store(http.StatusOK)
		if err := m.bucket(t, "private")(); err != nil {
			t.Errorf("with a role later in the chain: %v", err)
		}
	}
}
