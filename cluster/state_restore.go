package cluster

import (
	"maps"

	"github.com/codegraphdb/codegraph/graph"
)

// StageRestore stores a piece of the catalog of the running restore. It must come before any row is
// loaded: from then on the cluster serves nothing until this backup is restored completely.
type StageRestore struct {
	Request string `json:"request"`
	Offset  int    `json:"offset"`
	Catalog []byte `json:"catalog"`
}

// Kind implements Command.
func (*StageRestore) Kind() string { return "stage-restore" }

func (*StageRestore) stamp(Stamp) error { return nil }

func (c *StageRestore) validate() error { return checkName("request id", c.Request, maxName) }

func (c *StageRestore) apply(d *data) (any, error) {
	b := &d.backups
	if err := d.mustRunRestore(c.Request); err != nil {
		return nil, err
	}
	have := len(b.Staged) - c.Offset
	if have < 0 {
		return nil, conflict("the catalog has a gap before byte %d", c.Offset)
	}
	b.Loading = b.Running().BackupRequest
	// No copy is needed: earlier states never look past their own length.
	b.Staged = append(b.Staged, c.Catalog[min(have, len(c.Catalog)):]...)
	return NoResult{}, nil
}

// FinishRestore installs the staged catalog, which makes the loaded rows visible.
type FinishRestore struct {
	UpdateBackup
	Loaded []ShardIndex    `json:"loaded"` // the log index at which each shard is complete
	At     graph.Timestamp `json:"at"`
	// Source is the cluster that wrote the backup, and Earlier are those that it descends from.
	// They need VersionLineage.
	Source  string                     `json:"source,omitempty"`
	Earlier map[string]graph.Timestamp `json:"earlier,omitempty"`
}

// Kind implements Command.
func (*FinishRestore) Kind() string { return "finish-restore" }

func (c *FinishRestore) stamp(s Stamp) (err error) {
	c.NowMillis = s.NowMillis
	c.At, err = s.Draw()
	return err
}

func (c *FinishRestore) validate() error { return checkIndexes("loaded shards", c.Loaded) }

func (c *FinishRestore) apply(d *data) (any, error) {
	if err := firstError(d.mustRunRestore(c.Request), d.time.give(c.At, c.At),
		d.checkSeals(&CommitImport{Seals: c.Loaded})); err != nil {
		return nil, err
	}
	if err := d.installCatalog(d.backups.Staged, c.At); err != nil {
		return nil, err
	}
	for _, s := range c.Loaded {
		d.required = raise(d.required, s)
	}
	d.backups.Loading, d.backups.Staged = BackupRequest{}, nil
	if c.Source != "" {
		d.backups.RestoredFrom = map[string]graph.Timestamp{}
		maps.Copy(d.backups.RestoredFrom, c.Earlier)
		d.backups.RestoredFrom[c.Source] = c.At
	}
	c.State = TaskDone
	return c.UpdateBackup.apply(d)
}

func (d *data) mustRunRestore(request string) error {
	if t := d.backups.Running(); t == nil || t.Request != request || t.Restore == "" {
		return conflict("the restore has ended")
	}
	return d.mustBeEmpty()
}

func (d *data) mustBeEmpty() error {
	if d.lastRepo != 0 || d.time.Transactions || d.jobs.Last != 0 {
		return conflict("this cluster holds data, or has held some").
			WithRemedy("restore into a new cluster")
	}
	return nil
}

// restoring returns an error while a restore is running or incomplete.
func (d *data) restoring(kind graph.ErrorKind) error {
	if t := d.backups.Running(); t != nil && t.Restore != "" {
		return graph.Errorf("", kind, "backup %s is being restored", t.Backup).
			WithRemedy("`cgctl backup status` shows the progress")
	}
	if id := d.backups.Loading.Backup; id != "" {
		return graph.Errorf("", graph.KindConflict, "the restore of backup %s is incomplete", id).
			WithRemedy("run `cgctl restore --backup %s` again, or start over with a new cluster", id)
	}
	return nil
}

// Restoring returns the error for requests that arrive while a restore is running or incomplete.
func (s *Snapshot) Restoring() error { return s.d.restoring(graph.KindUnavailable) }

// admit refuses the commands that would add data during a restore.
func (d *data) admit(c Command) error {
	switch c := c.(type) {
	case *OpenImport, *EnableTransactions, *SetModel:
		return d.restoring(graph.KindConflict)
	case *ChangeJobs:
		if c.Add != nil {
			return d.restoring(graph.KindConflict)
		}
	}
	return nil
}
