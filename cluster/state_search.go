package cluster

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	maxActiveModels = 2  // the one that serves, and its successor during a change
	keptModels      = 16 // retired models that reads of the past can still use
	maxModelSpec    = 1024
)

// EmbeddingModel identifies a model that turns text into vectors.
type EmbeddingModel struct {
	Spec string `json:"spec"` // where nodes load it from; holds no secret
	ID   string `json:"id"`   // stored with its vectors
	Dim  int    `json:"dim"`
}

// Embedding is the cluster's choice of models. The zero value stands for the built-in model.
type Embedding struct {
	// Active are the models that ingests write vectors for. The first serves searches; a second
	// one is replacing it.
	Active  []EmbeddingModel `json:"active"`
	Retired []EmbeddingModel `json:"retired,omitempty"` // newest first
	// Since is when Active last gained a model. Older imports may not know of it.
	Since graph.Timestamp `json:"since"`
}

// SearchCoverage says what the search document of every file of a revision holds.
type SearchCoverage struct {
	Models   []string `json:"models,omitempty"` // ids
	NoSource bool     `json:"no_source,omitempty"`
}

// Has reports whether every file has vectors of a model. A nil coverage has none.
func (c *SearchCoverage) Has(model string) bool {
	return c != nil && slices.Contains(c.Models, model)
}

func (c *SearchCoverage) validate() error {
	if c == nil {
		return nil
	}
	if len(c.Models) > maxActiveModels {
		return invalid("vectors of %d models (limit %d)", len(c.Models), maxActiveModels)
	}
	for _, id := range c.Models {
		if err := checkName("model id", id, maxModelSpec); err != nil {
			return err
		}
	}
	return nil
}

// SetModel moves the cluster toward a model. The model serves at once if every searchable
// repository has its vectors; until then ingests write it beside the serving one. Repeat the
// command when they have. It needs VersionSearch.
type SetModel struct {
	Model   EmbeddingModel `json:"model"`
	Default EmbeddingModel `json:"default"` // the built-in model
}

// Kind implements Command.
func (*SetModel) Kind() string { return "set-model" }

func (*SetModel) stamp(Stamp) error { return nil }

func (c *SetModel) validate() error {
	if c.Model.Dim < 1 {
		return invalid("model %q has dimension %d", c.Model.ID, c.Model.Dim)
	}
	return firstError(checkName("model", c.Model.Spec, maxModelSpec),
		checkName("model id", c.Model.ID, maxModelSpec))
}

func (c *SetModel) apply(d *data) (any, error) {
	if err := d.mustBeFounded(); err != nil {
		return nil, err
	}
	e, before := &d.embedding, d.embedding.Active
	if len(before) == 0 {
		before = []EmbeddingModel{c.Default}
	}
	if !hasModel(before, c.Model.ID) {
		e.Since = d.time.Last
	}
	e.Active = []EmbeddingModel{c.Model}
	if before[0].ID != c.Model.ID && len(d.awaitingModel(c.Model.ID)) > 0 {
		e.Active = []EmbeddingModel{before[0], c.Model}
	}
	retired := slices.DeleteFunc(slices.Concat(before, e.Retired), func(m EmbeddingModel) bool {
		return hasModel(e.Active, m.ID)
	})
	e.Retired = retired[:min(len(retired), keptModels)]
	return NoResult{}, nil
}

func hasModel(models []EmbeddingModel, id string) bool {
	return slices.ContainsFunc(models, func(m EmbeddingModel) bool { return m.ID == id })
}

// awaitingModel names the repositories that have search documents but no vectors of a model, and
// those with an import that began before the model was chosen.
func (d *data) awaitingModel(id string) []string {
	var names []string
	for _, r := range d.repos.list() {
		coverage := r.Current().Search
		lacks := coverage != nil && !coverage.Has(id)
		if r.Deleted == 0 && (lacks || r.Importing != 0 && r.Importing <= d.embedding.Since) {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return names
}

// Embedding returns the cluster's choice of models.
func (s *Snapshot) Embedding() Embedding { return s.d.embedding }

// AwaitingModel names the repositories that keep a model from serving.
func (s *Snapshot) AwaitingModel(id string) []string { return s.d.awaitingModel(id) }

// recordCoverage sets the coverage of the revision that a commit adds to r. A commit that states
// none keeps the previous one only if it changed no row.
func (c *CommitImport) recordCoverage(r *Repository, rev *Revision) {
	switch {
	case c.Search != nil:
		rev.Search, r.NoSource = c.Search, c.Search.NoSource
	case len(c.Seals) == 0:
		rev.Search = r.Current().Search
	}
}
