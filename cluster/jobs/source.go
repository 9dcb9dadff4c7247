package jobs

import (
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Source says where a repository comes from.
type Source struct {
	Repo string `json:"repo"`
	URL  string `json:"url"`           // git URL, or an absolute path on Host
	Ref  string `json:"ref,omitempty"` // taken in if a job names no revision; empty: HEAD
	// Credentials is the path of a file on the machines of the workers.
	Credentials string `json:"credentials,omitempty"`
	Host        string `json:"host,omitempty"` // the machine that has the path; empty for a URL
}

// Local tells whether the source is a path on one machine.
func (s *Source) Local() bool { return strings.HasPrefix(s.URL, "/") }

// shortURL is git's host:path, with a user or without.
var shortURL = regexp.MustCompile(`^([\w.-]+@)?\w[\w.-]*:[^:]`)

// remote refuses what is no path and no URL that workers fetch from: there are some by which git
// runs a program.
func remote(text string) error {
	if !strings.Contains(text, "://") {
		if shortURL.MatchString(text) {
			return nil
		}
		return invalid("%q is neither a git URL nor an absolute path", text)
	}
	u, err := url.Parse(text)
	if err != nil { // its text may hold a password
		return invalid("the source is not a URL")
	}
	switch _, secret := u.User.Password(); {
	case secret || u.User != nil && u.Scheme != "ssh":
		return invalid("the URL for host %s contains a password or token", u.Host).
			WithRemedy("put it in a file on the worker machines and pass that with --credentials")
	case u.Scheme != "https" && u.Scheme != "http" && u.Scheme != "ssh" || u.Host == "":
		return invalid("the URL %q must use https, http or ssh", text).
			WithRemedy("use one of these schemes, or the path of a local repository")
	}
	return nil
}

func (s *Source) validate() error {
	if s.Credentials != "" && !path.IsAbs(s.Credentials) {
		return invalid("the credentials file %q is not an absolute path", s.Credentials)
	}
	if strings.HasPrefix(s.Ref, "-") {
		return invalid("%q is not a branch or tag", s.Ref)
	}
	if s.Local() != (s.Host != "") {
		return invalid("source %q with host %q: a path requires a host, and a URL must not have one",
			s.URL, s.Host)
	}
	if s.Local() {
		return nil
	}
	if s.Credentials != "" && strings.HasPrefix(s.URL, "http:") {
		return invalid("credentials would be sent to %q in clear text", s.URL).
			WithRemedy("use https or ssh")
	}
	return remote(s.URL)
}

const op = "cluster.jobs"

func invalid(format string, args ...any) *graph.Error {
	return graph.Errorf(op, graph.KindInvalid, format, args...)
}

func conflict(format string, args ...any) *graph.Error {
	return graph.Errorf(op, graph.KindConflict, format, args...)
}

func notFound(format string, args ...any) *graph.Error {
	return graph.Errorf(op, graph.KindNotFound, format, args...)
}
