package main

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph/backup"
)

// archiveRun is a command that works on a backup location directly, without a cluster.
type archiveRun struct {
	*app
	*backup.Archive
	from, keyFile string
	id            string // empty for the newest backup
	dryRun        bool
}

func (a *app) archiveCommands() []*cobra.Command {
	r, oneOrNewest := &archiveRun{app: a}, cobra.MaximumNArgs(1)
	gc := r.verb("gc", "Delete the objects that no backup needs", cobra.NoArgs, r.collect)
	gc.Flags().BoolVar(&r.dryRun, "dry-run", false, "only count them")
	remove := r.verb("delete <id>", "Delete a backup; gc frees its space", cobra.ExactArgs(1),
		r.remove)
	remove.Example += " 20260102-150405.000-k3xq"
	return []*cobra.Command{gc, remove,
		r.verb("list", "List the backups at a location, newest first", cobra.NoArgs, r.list),
		r.verb("show [id]", "Show a backup and its repositories", oneOrNewest, r.show),
		r.verb("verify [id]", "Download a backup and check every object", oneOrNewest, r.verify),
		r.verb("drill [id]", "Restore a backup into a temporary local node", oneOrNewest, r.drill)}
}

func (r *archiveRun) verb(use, short string, args cobra.PositionalArgs,
	run func(context.Context) error) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Args: args,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := r.open(); err != nil {
				return err
			}
			if r.id = cmp.Or(args...); r.flags.timeout == 0 {
				return run(cmd.Context())
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), r.flags.timeout)
			defer cancel()
			return run(ctx)
		}}
	cmd.Example = "  cgctl backup " + cmd.Name() + " --from s3://backups/codegraph"
	cmd.Flags().StringVar(&r.from, "from", "", locationUsage)
	cmd.Flags().StringVar(&r.keyFile, "key-file", "", "key that the backups are encrypted with")
	return cmd
}

func (r *archiveRun) open() error {
	location, err := locationOf("from", r.from)
	if err == nil {
		r.Archive, err = backup.Open(location, r.keyFile)
	}
	return err
}

// backupSummary is the output for one backup.
type backupSummary struct {
	ID           string              `json:"id"`
	Time         string              `json:"time"`
	Timestamp    uint64              `json:"timestamp,string"`
	ClusterID    string              `json:"cluster_id"`
	Scheduled    bool                `json:"scheduled"`
	Layers       int                 `json:"layers"`
	Rows         int64               `json:"rows"`
	Bytes        int64               `json:"bytes"`
	AddedBytes   int64               `json:"added_bytes"`
	Repositories []backup.Repository `json:"repositories"`
}

func summarize(m *backup.Manifest) backupSummary {
	s := backupSummary{ID: m.ID, Timestamp: uint64(m.At()), ClusterID: m.ClusterID,
		Scheduled: m.Scheduled, Layers: len(m.Layers),
		Repositories: append([]backup.Repository{}, m.Repositories...),
		// Rounded up, so that `restore --as-of` with this time includes the backup.
		Time: time.UnixMilli(m.At().UnixMilli() + 1000).UTC().Format(time.RFC3339)}
	s.Bytes, s.Rows = backup.Sum(m.Blocks())
	s.AddedBytes, _ = backup.Sum(append(m.Layers[len(m.Layers)-1].Blocks(), m.Catalog...))
	return s
}

func backupTable(backups ...backupSummary) *table {
	t := newTable("BACKUP", "TIME", "REPOS", "LAYERS", "SIZE", "ADDED", "CLUSTER").numbers(2, 3, 4, 5)
	for _, s := range backups {
		t.add(s.ID, s.Time, len(s.Repositories), s.Layers, bytesText(uint64(s.Bytes)),
			bytesText(uint64(s.AddedBytes)), s.ClusterID)
	}
	return t
}

func (r *archiveRun) output(value any, t *table) error {
	if r.flags.output == formatTable {
		return r.printTable(t)
	}
	return r.printValue(value)
}

// list prints the readable backups, and fails if there are others.
func (r *archiveRun) list(ctx context.Context) error {
	ids, err := r.IDs(ctx)
	if err != nil {
		return err
	}
	backups := []backupSummary{}
	for _, id := range ids {
		if m, failure := r.Manifest(ctx, id); failure == nil {
			backups = append(backups, summarize(m))
		} else {
			r.note("backup %s cannot be read", id)
			err = cmp.Or(err, failure)
		}
	}
	return errors.Join(r.output(map[string]any{"backups": backups}, backupTable(backups...)), err)
}

func (r *archiveRun) show(ctx context.Context) error {
	m, err := r.Find(ctx, r.id, 0)
	if err != nil {
		return err
	}
	t := backupTable(summarize(m))
	for _, repo := range m.Repositories {
		t.addBelow("  " + oneLine(repo.Name+"@"+repo.Revision) + "\n")
	}
	return r.output(summarize(m), t)
}

// check prints a backup if it passes a test.
func (r *archiveRun) check(ctx context.Context, passed string,
	test func(context.Context, *backup.Manifest) error) error {
	m, err := r.Find(ctx, r.id, 0)
	if err == nil {
		err = test(ctx, m)
	}
	if err != nil {
		return err
	}
	defer r.note("%s", passed)
	return r.output(summarize(m), backupTable(summarize(m)))
}

func (r *archiveRun) verify(ctx context.Context) error {
	return r.check(ctx, "every object is intact", r.Verify)
}

func (r *archiveRun) drill(ctx context.Context) error {
	return r.check(ctx, "restored; the rows and revisions match the backup", r.restoreToScratch)
}

func (r *archiveRun) remove(ctx context.Context) error {
	err := r.Delete(ctx, r.id)
	if err == nil {
		r.note("deleted %s; `cgctl backup gc` frees its space", r.id)
	}
	return err
}

func (r *archiveRun) collect(ctx context.Context) error {
	c, err := r.Collect(ctx, r.dryRun)
	if err != nil {
		return err
	}
	t := newTable("DELETED", "SIZE")
	if r.dryRun {
		t = newTable("UNUSED", "SIZE")
	}
	t.add(c.Objects, bytesText(uint64(c.Bytes)))
	return r.output(c, t)
}
