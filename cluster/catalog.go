package cluster

import (
	"encoding/json"
	"slices"

	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/graph"
)

// Catalog is the part of the meta state that describes the data and not the cluster that holds it.
// Backups store it.
type Catalog struct {
	At           graph.Timestamp `json:"at"`
	Safepoint    graph.Timestamp `json:"safepoint"`
	Horizon      graph.Timestamp `json:"horizon"`
	Pins         []Pin           `json:"pins"`
	Transactions bool            `json:"transactions"`
	LastRepo     graph.RepoID    `json:"last_repo"`
	Repos        []*Repository   `json:"repos"`
	Claims       []Claim         `json:"claims"`
	Sources      []jobs.Source   `json:"sources"`
	Embedding    Embedding       `json:"embedding"`
	Access       *access.Table   `json:"access,omitempty"`
}

// EncodeCatalog returns the catalog of a backup at a timestamp, without open imports. s must have
// exactly the commits up to at. later is the state after the rows were read: a pin that it lacks
// may have lost its versions.
func (s *Snapshot) EncodeCatalog(at graph.Timestamp, later *Snapshot) ([]byte, error) {
	d := s.d.clone()
	for len(d.imports) > 0 {
		d.abort(0, "")
	}
	pins := slices.DeleteFunc(s.Pins(), func(p Pin) bool {
		return p.ExpiresMillis != 0 || p.At < d.time.Safepoint && !later.d.pins.has(p.At)
	})
	return json.Marshal(Catalog{At: at, Safepoint: d.time.Safepoint, Horizon: d.horizon, Pins: pins,
		Access:       d.access,
		Transactions: d.time.Transactions, LastRepo: d.lastRepo, Repos: d.repos.list(),
		Claims: d.claims.list(), Sources: d.jobs.Sources, Embedding: d.embedding})
}

// CheckCatalog reports whether a restore could install an encoded catalog of a backup at at.
func (s *Snapshot) CheckCatalog(encoded []byte, at graph.Timestamp) error {
	d := s.d.clone()
	d.time.Last, d.time.Window = at, at
	if err := d.installCatalog(encoded, at); err != nil {
		return err
	}
	if access.HasRole(d.accessTable().Grants, access.Monitor) {
		return s.Require(VersionMonitor, "a backup that grants the monitor role")
	}
	return nil
}

// installCatalog fills an empty state. The restored data counts as committed by now.
func (d *data) installCatalog(encoded []byte, now graph.Timestamp) error {
	var c Catalog
	err := decodeStrict(encoded, &c)
	if err = firstError(err, c.validate(now), d.restoreAccess(c.Access)); err != nil {
		return invalid("the backup's catalog: %v", err)
	}
	d.time.LastCommit, d.time.Safepoint = now, c.Safepoint
	d.time.Transactions, d.horizon, d.lastRepo = c.Transactions, c.Horizon, c.LastRepo
	d.jobs.Sources, d.embedding = c.Sources, c.Embedding
	if err := d.load(c.Repos, c.Claims, c.Pins); err != nil {
		return invalid("the backup's catalog: %v", err)
	}
	return nil
}

func (c *Catalog) validate(now graph.Timestamp) (err error) {
	if c.At > now || max(c.Safepoint, c.Horizon) > c.At || slices.Contains(c.Repos, nil) ||
		len(c.Embedding.Active) > maxActiveModels {
		return invalid("a timestamp or a list is out of range")
	}
	for _, r := range c.Repos {
		err = firstError(err, checkName("repository name", r.Name, maxName))
		for _, rev := range r.Revisions {
			err = firstError(err, checkText("revision", rev.Revision, maxName), rev.Search.validate())
		}
	}
	for _, m := range slices.Concat(c.Embedding.Active, c.Embedding.Retired) {
		err = firstError(err, (&SetModel{Model: m}).validate())
	}
	for _, s := range c.Sources {
		add := jobs.Change{Add: &jobs.Add{Request: "restore", Repo: s.Repo, Source: &s}}
		err = firstError(err, (&ChangeJobs{Change: add, NowMillis: 1}).validate())
	}
	return err
}
