package store

import (
	"net/url"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/codegraphdb/codegraph/graph"
)

// Location is a parsed s3://bucket/prefix or file:///dir URL. It holds no credentials.
type Location struct {
	Bucket    string // empty for a directory
	Path      string // clean and absolute
	Endpoint  string // http(s)://host[:port]
	Region    string
	PathStyle string // "true", "false", or empty to choose by the endpoint
	KMSKey    string
}

func (l *Location) parameters() map[string]*string {
	return map[string]*string{"endpoint": &l.Endpoint, "region": &l.Region,
		"path-style": &l.PathStyle, "sse-kms": &l.KMSKey}
}

// badLocation never quotes the URL, which may hold a secret by mistake.
func badLocation(why string) error {
	return graph.Errorf("", graph.KindInvalid, "invalid backup location: %s", why).
		WithRemedy("use s3://bucket/prefix or file:///dir")
}

// ParseLocation parses and validates a URL.
func ParseLocation(text string) (Location, error) {
	u, err := url.Parse(text)
	switch {
	case err != nil || u.Scheme != "s3" && u.Scheme != "file" || u.Opaque != "" || u.Fragment != "":
		return Location{}, badLocation("not an s3 or file URL")
	case u.User != nil:
		return Location{}, badLocation("credentials belong in the environment, not in the URL")
	case u.Scheme == "file" && (u.Host != "" || u.RawQuery != "" || u.Path == ""):
		return Location{}, badLocation("a file URL has an absolute path and nothing else")
	case u.Scheme == "s3" && (u.Host == "" || strings.ContainsAny(u.Host, ":%[")):
		return Location{}, badLocation("the host must be a bucket; name a server with ?endpoint=")
	case slices.Contains(strings.Split(u.Path, "/"), "..") ||
		strings.ContainsFunc(u.Path, unicode.IsControl):
		return Location{}, badLocation("the path contains .. or a control character")
	}
	l := Location{Bucket: u.Host, Path: path.Clean("/" + u.Path)}
	query, err := url.ParseQuery(u.RawQuery)
	for name, field := range l.parameters() {
		*field = query.Get(name)
		query.Del(name)
	}
	if err != nil || len(query) > 0 || !slices.Contains([]string{"", "true", "false"}, l.PathStyle) {
		return Location{}, badLocation("the parameters are endpoint, region, path-style=true|false " +
			"and sse-kms")
	}
	if l.Endpoint != "" {
		_, err = parseEndpoint(l.Endpoint)
	}
	return l, err
}

func parseEndpoint(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" ||
		strings.TrimSuffix(text, "/") != u.Scheme+"://"+u.Host {
		return nil, badLocation("the endpoint must be http(s)://host[:port]")
	}
	return u, nil
}

// String returns the canonical URL.
func (l Location) String() string {
	u, query := url.URL{Scheme: "s3", Host: l.Bucket, Path: l.Path}, url.Values{}
	if l.Bucket == "" {
		u.Scheme = "file"
	}
	for name, field := range l.parameters() {
		if *field != "" {
			query.Set(name, *field)
		}
	}
	u.RawQuery = strings.NewReplacer("%3A", ":", "%2F", "/").Replace(query.Encode())
	return u.String()
}

// Contains reports whether other is l or lies below it, with the same parameters.
func (l Location) Contains(other Location) bool {
	below := strings.HasPrefix(other.Path+"/", strings.TrimSuffix(l.Path, "/")+"/")
	other.Path = l.Path
	return below && l == other
}
