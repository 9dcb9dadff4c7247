package tck

import (
	"fmt"
	"regexp"
	"strings"
)

// procedureStep is "there exists a procedure name(in :: TYPE?, ...) :: (out :: TYPE?, ...):".
var procedureStep = regexp.MustCompile(
	`^there exists a procedure ([\w.]+)\((.*?)\) :: \((.*)\) ?:$`)

// procedures reads the procedures that a scenario defines.
func (s *Scenario) procedures() ([]Procedure, error) {
	var out []Procedure
	for _, st := range s.steps {
		m := procedureStep.FindStringSubmatch(st.text)
		if m == nil {
			continue
		}
		p := Procedure{Name: m[1], In: fields(m[2]), Out: fields(m[3])}
		if len(p.In)+len(p.Out) > 0 {
			for _, cells := range st.table[1:] {
				row, err := p.row(cells)
				if err != nil {
					return nil, err
				}
				p.Rows = append(p.Rows, row)
			}
		}
		out = append(out, p)
	}
	return out, nil
}

func (p *Procedure) row(cells []string) ([]any, error) {
	if len(cells) != len(p.In)+len(p.Out) {
		return nil, fmt.Errorf("procedure %s: %d cells for %d fields", p.Name, len(cells),
			len(p.In)+len(p.Out))
	}
	out := make([]any, len(cells))
	for i, text := range cells {
		v, err := parseCell(text)
		if err != nil {
			return nil, err
		}
		out[i] = v
	}
	return out, nil
}

// fields reads "a :: INTEGER?, b :: STRING?".
func fields(text string) []Field {
	var out []Field
	for _, part := range strings.Split(text, ",") {
		name, kind, ok := strings.Cut(part, "::")
		if ok {
			out = append(out, Field{strings.TrimSpace(name), strings.TrimSpace(kind)})
		}
	}
	return out
}
