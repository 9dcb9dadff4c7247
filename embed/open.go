package embed

import (
	"context"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	maxSpecBytes      = 1024
	maxModelNameBytes = 100
)

// Options configures Open.
type Options struct {
	// CacheDir holds downloaded models. Default: codegraph/models in the user's cache directory.
	CacheDir string
	// APIKey is sent as a bearer token to an OpenAI-compatible endpoint, and nowhere else.
	APIKey string
}

// Open returns the model that spec names:
//
//	builtin
//	model2vec:DIR
//	model2vec:ORG/NAME     downloaded once from huggingface.co, or from $HF_ENDPOINT
//	model2vec:ORG/NAME@REV the same at a commit or tag instead of the branch main
//	openai:MODEL@BASEURL   BASEURL/embeddings is asked once for the dimension
//
// ORG/NAME never means a directory; write ./ORG/NAME for that.
func Open(ctx context.Context, spec string, o Options) (Model, error) {
	s, err := parseSpec(spec)
	if err != nil {
		return nil, err
	}
	switch s.provider {
	case "model2vec":
		return openModel2Vec(ctx, s.name, o.CacheDir)
	case "openai":
		return openEndpoint(ctx, s, o.APIKey, defaultRetry)
	}
	return Builtin(), nil
}

// CheckSpec checks the syntax of an argument for Open without any I/O.
func CheckSpec(spec string) error {
	_, err := parseSpec(spec)
	return err
}

type parsedSpec struct {
	provider, name string
	base           *url.URL
}

// parseSpec never quotes the spec in errors, since a mistyped one may contain a secret.
func parseSpec(spec string) (parsedSpec, error) {
	provider, name, _ := strings.Cut(spec, ":")
	switch {
	case len(spec) > maxSpecBytes:
		return invalidSpec("the embedding model is longer than %d bytes", maxSpecBytes)
	case !utf8.ValidString(spec) || strings.ContainsFunc(spec, unicode.IsControl):
		return invalidSpec("the embedding model contains unprintable characters")
	case spec == "builtin", provider == "model2vec" && name != "" && !strings.Contains(name, "://"):
		return parsedSpec{provider: provider, name: name}, nil
	case provider != "openai":
		return invalidSpec("unknown embedding model")
	}
	at := strings.Index(name, "@http") // model names may contain @
	if at < 1 || at > maxModelNameBytes || strings.Contains(name[:at], "://") {
		return invalidSpec("an endpoint needs a model name of 1 to %d bytes and an http or https URL",
			maxModelNameBytes)
	}
	base, err := url.Parse(name[at+1:])
	if err != nil || base.Scheme != "http" && base.Scheme != "https" || base.Hostname() == "" {
		return invalidSpec("the endpoint's URL is not a valid http or https URL")
	}
	if base.User != nil || base.RawQuery != "" || base.Fragment != "" {
		return invalidSpec("the endpoint's URL must not contain credentials, a query or a fragment")
	}
	return parsedSpec{provider, name[:at], base}, nil
}

func invalidSpec(format string, args ...any) (parsedSpec, error) {
	return parsedSpec{}, errorf(graph.KindInvalid, format, args...).WithRemedy(
		"use builtin, model2vec:DIR, model2vec:ORG/NAME or openai:MODEL@BASEURL")
}
