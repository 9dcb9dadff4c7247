package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/codegraphdb/codegraph/internal/safetext"
)

// toYAML rewrites JSON in block style; keys keep their order. It does not parse the JSON as YAML,
// which refuses some control characters and long keys.
func toYAML(raw []byte) ([]byte, error) {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	n, err := yamlNode(d)
	if err != nil {
		return nil, err
	}
	out, err := yaml.Marshal(n)
	// The library leaves direction overrides as they are; they occur only within double quotes.
	return safetext.JSON(out), err
}

func yamlNode(d *json.Decoder) (*yaml.Node, error) {
	token, err := d.Token()
	if err != nil {
		return nil, err
	}
	n := &yaml.Node{Kind: yaml.ScalarNode, Value: fmt.Sprint(token)}
	switch token := token.(type) {
	case nil:
		n.Value = "null"
	case string:
		n.Tag = "!!str"
		// A literal block, the default for several lines, does not keep leading white space reliably.
		if safetext.Lines(token) != token ||
			strings.Contains(token, "\n") && strings.TrimLeft(token, " \t\n") != token {
			n.Style = yaml.DoubleQuotedStyle
		}
	case json.Delim:
		if n = (&yaml.Node{Kind: yaml.SequenceNode}); token == '{' {
			n.Kind = yaml.MappingNode
		}
		for d.More() {
			child, err := yamlNode(d)
			if err != nil {
				return nil, err
			}
			n.Content = append(n.Content, child)
		}
		_, err = d.Token() // the closing bracket
	}
	return n, err
}
