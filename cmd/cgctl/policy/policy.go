package policy

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
)

// DefaultFile is the policy's name in the root of a repository.
const DefaultFile = ".codegraph-policy.yaml"

// Policy is a parsed file.
type Policy struct {
	File       string
	Rules      []*queryv1.PolicyRule
	Exceptions []*queryv1.PolicyException
	Lines      map[string]int // of each rule, by id
	QueryLines map[string]int // of the first line of each Cypher rule's query
}

// parser keeps the first error, so that its methods need not return one.
type parser struct {
	Policy
	err error
}

var yamlError = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)

// Parse reads a policy. Errors begin with the file's name and a line.
func Parse(file string, text []byte) (*Policy, error) {
	p := &parser{Policy: Policy{File: file, Lines: map[string]int{}, QueryLines: map[string]int{}}}
	var doc, second yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	err := decoder.Decode(&doc)
	if err == nil {
		if err = decoder.Decode(&second); err == nil {
			p.fail(&second, "a policy is one YAML document")
		}
	}
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		at := &yaml.Node{}
		if m := yamlError.FindStringSubmatch(err.Error()); m != nil {
			at.Line, _ = strconv.Atoi(m[1])
		}
		p.fail(at, "%s", yamlError.ReplaceAllString(err.Error(), ""))
	case len(doc.Content) == 0:
		p.fail(&doc, "the policy is empty")
	default:
		top := p.mapping(doc.Content[0], "rules", "exceptions")
		for _, n := range p.list(p.required(doc.Content[0], top, "rules")) {
			p.rule(n)
		}
		if n := top["exceptions"]; n != nil && (n.Kind != yaml.SequenceNode || len(n.Content) > 0) {
			for _, n := range p.list(n) {
				p.exception(n)
			}
		}
	}
	return &p.Policy, p.err
}

func (p *parser) fail(at *yaml.Node, format string, args ...any) {
	if p.err == nil {
		p.err = graph.Errorf("", graph.KindInvalid, "%s:%d: %s", p.File, max(at.Line, 1),
			fmt.Sprintf(format, args...))
	}
}

func resolved(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

func (p *parser) mapping(n *yaml.Node, keys ...string) map[string]*yaml.Node {
	out := map[string]*yaml.Node{}
	if n = resolved(n); n.Kind != yaml.MappingNode {
		p.fail(n, "expected a mapping with the keys %s", strings.Join(keys, ", "))
		return out
	}
	for pair := range slices.Chunk(n.Content, 2) {
		switch key := pair[0]; {
		case !slices.Contains(keys, key.Value):
			p.fail(key, "unknown key %q; expected one of %s", key.Value, strings.Join(keys, ", "))
		case out[key.Value] != nil:
			p.fail(key, "%s is given twice", key.Value)
		default:
			out[key.Value] = resolved(pair[1])
		}
	}
	return out
}

func (p *parser) required(n *yaml.Node, fields map[string]*yaml.Node, key string) *yaml.Node {
	if fields[key] == nil {
		p.fail(n, "%s is missing", key)
		return n
	}
	return fields[key]
}

// list returns the items of a sequence, or else the node itself.
func (p *parser) list(n *yaml.Node) []*yaml.Node {
	switch n = resolved(n); {
	case p.err != nil:
		return nil
	case n.Kind != yaml.SequenceNode:
		return []*yaml.Node{n}
	case len(n.Content) == 0:
		p.fail(n, "the list is empty")
	}
	return n.Content
}

// text returns a scalar; empty for a key that is absent.
func (p *parser) text(n *yaml.Node) string {
	if n == nil {
		return ""
	}
	if n = resolved(n); n.Kind != yaml.ScalarNode || n.Tag == "!!null" ||
		strings.TrimSpace(n.Value) == "" {
		p.fail(n, "expected text")
	}
	return n.Value
}

// choice returns the position of a scalar among the allowed values.
func (p *parser) choice(n *yaml.Node, values ...string) int {
	i := slices.Index(values, n.Value)
	if i < 0 {
		p.fail(n, "expected one of %s", strings.Join(values, ", "))
	}
	return i
}

func (p *parser) number(n *yaml.Node) uint32 {
	if n == nil {
		return 0
	}
	v, err := strconv.ParseUint(n.Value, 10, 31)
	if err != nil || v == 0 {
		p.fail(n, "expected a positive integer")
	}
	return uint32(v)
}

func (p *parser) pattern(n *yaml.Node) string {
	text := p.text(n)
	if shardsearch.CheckPath(text) != nil {
		p.fail(n, "malformed path pattern %q", text)
	}
	return text
}

func (p *parser) patterns(n *yaml.Node) (out []string) {
	for _, item := range p.list(n) {
		out = append(out, p.pattern(item))
	}
	return out
}

type restriction = queryv1.PolicyRule_Dependencies_Restriction

var ruleKinds = []string{"layers", "forbid", "no_new_cycles", "no_breaking_changes", "complexity",
	"cypher"}

func (p *parser) rule(n *yaml.Node) {
	fields := p.mapping(n, append([]string{"id", "description", "severity"}, ruleKinds...)...)
	r := &queryv1.PolicyRule{Id: p.text(p.required(n, fields, "id")),
		Description: p.text(fields["description"])}
	if line, twice := p.Lines[r.GetId()]; twice {
		p.fail(n, "the id %q is already used in line %d", r.GetId(), line)
	}
	if severity := fields["severity"]; severity != nil {
		r.WarnOnly = p.choice(severity, "error", "warning") == 1
	}
	kinds := slices.DeleteFunc(slices.Clone(ruleKinds),
		func(k string) bool { return fields[k] == nil })
	if len(kinds) != 1 {
		p.fail(n, "a rule needs exactly one of %s", strings.Join(ruleKinds, ", "))
		return
	}
	p.setKind(r, kinds[0], fields[kinds[0]])
	p.Rules, p.Lines[r.GetId()] = append(p.Rules, r), n.Line
}

func (p *parser) setKind(r *queryv1.PolicyRule, kind string, n *yaml.Node) {
	switch kind {
	case "layers", "forbid":
		read := p.layers
		if kind == "forbid" {
			read = p.restrictions
		}
		r.Kind = &queryv1.PolicyRule_Dependencies_{
			Dependencies: &queryv1.PolicyRule_Dependencies{Forbid: read(n)}}
	case "no_new_cycles":
		level := queryv1.CycleLevel(p.choice(n, "true", "package", "file", "function"))
		r.Kind = &queryv1.PolicyRule_NoNewCycles_{
			NoNewCycles: &queryv1.PolicyRule_NoNewCycles{Level: level}}
	case "no_breaking_changes":
		all := p.choice(n, "true", "used", "all") == 2
		r.Kind = &queryv1.PolicyRule_NoBreakingChanges_{
			NoBreakingChanges: &queryv1.PolicyRule_NoBreakingChanges{EvenUnused: all}}
	case "complexity":
		limits := p.mapping(n, "cyclomatic", "cognitive", "lines")
		if len(limits) == 0 {
			p.fail(n, "complexity needs a limit")
		}
		r.Kind = &queryv1.PolicyRule_Complexity_{Complexity: &queryv1.PolicyRule_Complexity{
			Cyclomatic: p.number(limits["cyclomatic"]), Cognitive: p.number(limits["cognitive"]),
			Lines: p.number(limits["lines"])}}
	case "cypher":
		r.Kind = &queryv1.PolicyRule_Cypher_{Cypher: &queryv1.PolicyRule_Cypher{Query: p.text(n)}}
		if p.QueryLines[r.GetId()] = n.Line; n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
			p.QueryLines[r.GetId()]++
		}
	}
}

// layers forbids each layer to depend on those listed before it.
func (p *parser) layers(n *yaml.Node) (out []*restriction) {
	const maxLayers = 100
	layers := p.list(n)
	if len(layers) < 2 || len(layers) > maxLayers {
		p.fail(n, "layers needs a list of 2 to %d layers, the highest first", maxLayers)
		return nil
	}
	// The first restriction forbids nothing, but makes the server check that its patterns match files.
	above := p.patterns(layers[0])
	out = append(out, &restriction{From: above, To: above, InternalOnly: true})
	for _, layer := range layers[1:] {
		own := p.patterns(layer)
		out = append(out, &restriction{From: own, To: above, InternalOnly: true})
		above = slices.Concat(above, own)
	}
	return out
}

func (p *parser) restrictions(n *yaml.Node) (out []*restriction) {
	for _, item := range p.list(n) {
		fields := p.mapping(item, "from", "to")
		out = append(out, &restriction{From: p.patterns(p.required(item, fields, "from")),
			To: p.patterns(p.required(item, fields, "to"))})
	}
	return out
}

func (p *parser) exception(n *yaml.Node) {
	fields := p.mapping(n, "rule", "path", "symbol", "reason", "expires")
	rule, expires := p.required(n, fields, "rule"), p.required(n, fields, "expires")
	e := &queryv1.PolicyException{Rule: p.text(rule), Path: p.pattern(fields["path"]),
		Symbol: p.text(fields["symbol"]), Reason: p.text(p.required(n, fields, "reason")),
		Expires: p.text(expires)}
	if _, known := p.Lines[e.GetRule()]; !known {
		p.fail(rule, "there is no rule %q", e.GetRule())
	}
	if _, err := time.Parse(time.DateOnly, e.GetExpires()); err != nil {
		p.fail(expires, "expected a date such as 2026-01-02")
	}
	p.Exceptions = append(p.Exceptions, e)
}
