package store

import (
	"cmp"
	"errors"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/codegraphdb/codegraph/graph"
)

const roleTimeout = 5 * time.Second

// credentialSource is one step of a credentialChain.
type credentialSource struct {
	credentials.Provider
	name string
	// guessed marks a source that is tried although nothing says that it exists.
	guessed bool
}

// credentialChain finds credentials in the AWS order: the environment, the shared files, then the
// role of the web identity, container or instance. Unlike minio's chain, it reports a source that
// fails. If none is configured, requests are anonymous.
type credentialChain struct {
	sources []credentialSource
	current credentials.Provider // guarded by the lock of credentials.Credentials
	// anonymous is the error to report if the bucket refuses the latest anonymous request.
	anonymous atomic.Pointer[graph.Error]
}

func newCredentialChain(env func(string) string) *credentialChain {
	c := &credentialChain{sources: []credentialSource{
		{Provider: &credentials.EnvAWS{}, name: "the environment"},
		{Provider: &sharedProfile{}, name: "the shared AWS files"}}}
	role := &credentials.IAM{Client: &http.Client{Timeout: roleTimeout}}
	switch {
	case env("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		role.Endpoint = env("AWS_ENDPOINT_URL_STS")
		c.sources = append(c.sources, credentialSource{Provider: role, name: "the web identity"})
	case env("AWS_CONTAINER_CREDENTIALS_FULL_URI")+env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") != "":
		c.sources = append(c.sources, credentialSource{Provider: role, name: "the container's role"})
	case !strings.EqualFold(env("AWS_EC2_METADATA_DISABLED"), "true"):
		role.Endpoint = strings.TrimSuffix(env("AWS_EC2_METADATA_SERVICE_ENDPOINT"), "/")
		c.sources = append(c.sources,
			credentialSource{Provider: role, name: "the instance's role", guessed: true})
	}
	return c
}

// RetrieveWithCredContext implements credentials.Provider.
func (c *credentialChain) RetrieveWithCredContext(cc *credentials.CredContext) (
	credentials.Value, error) {
	c.current = nil
	var configured error
	refused := graph.Errorf("", graph.KindForbidden, "no AWS credentials were found")
	for _, s := range c.sources {
		value, err := s.RetrieveWithCredContext(cc)
		if err == nil && value.AccessKeyID+value.SecretAccessKey != "" {
			c.current = s.Provider
			return value, nil
		}
		if err == nil {
			continue
		}
		failure := graph.Errorf("", graph.KindUnavailable, "cannot get AWS credentials from %s: %.300q",
			s.name, err.Error())
		if !s.guessed {
			configured = cmp.Or(configured, error(failure))
		} else if !isAbsent(err) {
			refused = failure
		}
	}
	c.anonymous.Store(refused)
	return credentials.Value{SignerType: credentials.SignatureAnonymous}, configured
}

// isAbsent reports whether there is no metadata service, or no role on the instance.
func isAbsent(err error) bool {
	if dial, ok := errors.AsType[*net.OpError](err); ok {
		return dial.Op == "dial" && !dial.Timeout()
	}
	return strings.HasPrefix(err.Error(), "404 ")
}

// Retrieve implements credentials.Provider.
func (c *credentialChain) Retrieve() (credentials.Value, error) {
	return c.RetrieveWithCredContext(nil)
}

// IsExpired implements credentials.Provider.
func (c *credentialChain) IsExpired() bool { return c.current == nil || c.current.IsExpired() }

// sharedProfile fails only for a profile that is meant to provide credentials.
type sharedProfile struct{ credentials.FileAWSCredentials }

// RetrieveWithCredContext implements credentials.Provider.
func (p *sharedProfile) RetrieveWithCredContext(cc *credentials.CredContext) (
	credentials.Value, error) {
	value, err := p.FileAWSCredentials.RetrieveWithCredContext(cc)
	chosen := cmp.Or(os.Getenv("AWS_PROFILE"), "default") != "default"
	if err == nil {
		if chosen && value.AccessKeyID == "" {
			err = errors.New("the profile has no keys, SSO role or credential_process; " +
				"role_arn is not supported")
		}
		return value, err
	}
	summary, _, _ := strings.Cut(err.Error(), ": ")
	_, unstarted := errors.AsType[*exec.Error](err)
	_, path := errors.AsType[*fs.PathError](err)
	noProfile := strings.HasPrefix(summary, "open ") || strings.HasPrefix(summary, "section ") ||
		strings.HasPrefix(summary, "$HOME ")
	switch {
	case noProfile && !chosen:
		return value, nil
	case path || unstarted || strings.Contains(summary, "SSO"):
		return value, err
	}
	return value, errors.New(summary) // a syntax error also quotes its line, perhaps a key
}
