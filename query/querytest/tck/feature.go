package tck

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	gherkin "github.com/cucumber/gherkin/go/v26"
	messages "github.com/cucumber/messages/go/v21"
)

// Scenario is one scenario, or one row of an outline.
type Scenario struct {
	Folder string // of the feature file, below the directory that was loaded
	File   string
	Name   string
	Tier   Tier
	steps  []step
}

// String says where the scenario stands.
func (s *Scenario) String() string {
	return filepath.Join(s.Folder, s.File) + ": " + s.Name
}

// step is one line of a scenario with what hangs under it.
type step struct {
	text  string
	doc   string     // the query
	table [][]string // with its header
}

// Load reads all feature files below a directory, in the order of their names. It is an error if
// there is none.
func Load(dir string) ([]Scenario, error) {
	var files []string
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(path, ".feature") {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("features: %w", err)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("features: there is no .feature file below %s", dir)
	}
	var out []Scenario
	for _, path := range files {
		scenarios, err := loadFile(dir, path)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		out = append(out, scenarios...)
	}
	return out, nil
}

func loadFile(dir, path string) ([]Scenario, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	ids := 0
	newID := func() string { ids++; return strconv.Itoa(ids) }
	doc, err := gherkin.ParseGherkinDocument(f, newID)
	if err != nil {
		return nil, err
	}
	folder, err := filepath.Rel(dir, filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	var out []Scenario
	seen := map[string]int{}
	for _, p := range gherkin.Pickles(*doc, path, newID) {
		s := Scenario{Folder: filepath.ToSlash(folder), File: filepath.Base(path), Name: p.Name}
		if seen[p.Name]++; seen[p.Name] > 1 {
			s.Name += fmt.Sprintf(" (%d)", seen[p.Name])
		}
		for _, ps := range p.Steps {
			s.steps = append(s.steps, newStep(ps))
		}
		s.Tier = s.tier()
		out = append(out, s)
	}
	return out, nil
}

func newStep(p *messages.PickleStep) step {
	s := step{text: strings.TrimSpace(p.Text)}
	if p.Argument == nil {
		return s
	}
	if d := p.Argument.DocString; d != nil {
		s.doc = d.Content
	}
	if t := p.Argument.DataTable; t != nil {
		for _, r := range t.Rows {
			var cells []string
			for _, c := range r.Cells {
				cells = append(cells, c.Value)
			}
			s.table = append(s.table, cells)
		}
	}
	return s
}

// Select keeps the scenarios whose place and name contain a text.
func Select(all []Scenario, text string) []Scenario {
	return slices.DeleteFunc(slices.Clone(all), func(s Scenario) bool {
		return !strings.Contains(s.String(), text)
	})
}
