package main

import (
	"context"
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/moment"
)

const (
	locationUsage = "backup location: s3://bucket/prefix or file:///dir"
	rateUsage     = "bytes per second that each node may upload (default: no limit)"
	waitUsage     = "wait until it is done, or until --timeout"
)

func (a *app) backupCommand() *cobra.Command {
	cmd := noun("backup", "Back up to S3 or a directory, and manage backups",
		a.backupCreateCommand(), a.backupScheduleCommand(), a.backupPinCommand(),
		&cobra.Command{Use: "status", Args: cobra.NoArgs, Example: "  cgctl backup status",
			Short: "Show the schedule and the recent backups and restores",
			RunE:  func(cmd *cobra.Command, _ []string) error { return a.ask(cmd, a.backupStatus) }},
		&cobra.Command{Use: "cancel", Args: cobra.NoArgs, Example: "  cgctl backup cancel",
			Short: "Cancel the running backup or restore",
			RunE:  func(cmd *cobra.Command, _ []string) error { return a.ask(cmd, a.backupCancel) }})
	cmd.AddCommand(a.archiveCommands()...)
	cmd.Aliases = []string{"snapshot"}
	return cmd
}

// locationOf validates a location flag before it is sent anywhere.
func locationOf(flag, url string) (store.Location, error) {
	if url == "" {
		return store.Location{}, invalid("--%s is required: the %s", flag, locationUsage)
	}
	return store.ParseLocation(url)
}

func (a *app) backupCreateCommand() *cobra.Command {
	req := &adminv1.CreateBackupRequest{}
	var rate sizeFlag
	var wait bool
	cmd := &cobra.Command{Use: "create", Args: cobra.NoArgs,
		Short:   "Start a consistent backup of the whole cluster",
		Example: "  cgctl backup create --to s3://backups/codegraph --wait",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if _, err := locationOf("to", req.GetLocation()); err != nil {
				return err
			}
			req.BytesPerSecond = uint64(rate)
			return a.askLong(cmd, func(ctx context.Context, c *codegraph.Client) error {
				task, err := c.CreateBackup(ctx, req)
				if err != nil {
					return err
				}
				return a.reportTask(ctx, c, task, wait)
			})
		}}
	f := cmd.Flags()
	f.StringVar(&req.Location, "to", "", locationUsage)
	f.BoolVar(&req.Full, "full", false, "do not build on the previous backup")
	f.Var(&rate, "rate", rateUsage)
	f.BoolVar(&wait, "wait", false, waitUsage)
	return cmd
}

func (a *app) restoreCommand() *cobra.Command {
	req := &adminv1.RestoreBackupRequest{}
	var asOf string
	var wait bool
	cmd := &cobra.Command{Use: "restore", Args: cobra.NoArgs,
		Short:   "Restore a backup into a new cluster",
		Example: "  cgctl restore --from s3://backups/codegraph --wait",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if _, err := locationOf("from", req.GetLocation()); err != nil {
				return err
			}
			if req.AsOf = uint64(moment.Parse(asOf).At); req.GetAsOf() == 0 && asOf != "" {
				return invalid("--as-of %q is not a time such as 2026-01-02T15:04:05Z", asOf)
			}
			return a.askLong(cmd, func(ctx context.Context, c *codegraph.Client) error {
				task, err := c.RestoreBackup(ctx, req)
				if err != nil {
					return err
				}
				return a.reportTask(ctx, c, task, wait)
			})
		}}
	f := cmd.Flags()
	f.StringVar(&req.Location, "from", "", locationUsage)
	f.StringVar(&req.BackupId, "backup", "",
		"id of the backup (default: the newest of the cluster with data)")
	f.StringVar(&asOf, "as-of", "", "restore the newest backup taken at or before this time")
	f.BoolVar(&wait, "wait", false, waitUsage)
	return cmd
}

func (a *app) backupScheduleCommand() *cobra.Command {
	schedule, every := &adminv1.BackupSchedule{}, 24*time.Hour
	var rate sizeFlag
	var off bool
	cmd := &cobra.Command{Use: "schedule", Args: cobra.NoArgs,
		Short:   "Back up now and then at an interval, and delete old scheduled backups",
		Example: "  cgctl backup schedule --to s3://backups/codegraph --every 6h --keep 28",
		RunE: func(cmd *cobra.Command, _ []string) error {
			schedule.EverySeconds = uint32(min(max(every/time.Second, 0), math.MaxUint32))
			schedule.BytesPerSecond = uint64(rate)
			if off && schedule.GetLocation() != "" {
				return invalid("--off and --to are mutually exclusive")
			} else if off {
				schedule = nil
			} else if _, err := locationOf("to", schedule.GetLocation()); err != nil {
				return err
			}
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				if err := c.ScheduleBackups(ctx, schedule); err != nil {
					return err
				}
				return a.backupStatus(ctx, c)
			})
		}}
	f := cmd.Flags()
	f.StringVar(&schedule.Location, "to", "", locationUsage)
	f.Var((*durationFlag)(&every), "every", "interval between backups")
	f.Uint32Var(&schedule.Keep, "keep", 14, "number of scheduled backups to keep")
	f.Var(&rate, "rate", rateUsage)
	f.BoolVar(&off, "off", false, "remove the schedule")
	return cmd
}

func (a *app) backupStatus(ctx context.Context, c *codegraph.Client) error {
	status, err := c.BackupStatus(ctx)
	if err != nil {
		return err
	}
	if s := status.GetSchedule(); s != nil {
		a.note("schedule: every %v to %s, keeping %d", time.Duration(s.GetEverySeconds())*time.Second,
			s.GetLocation(), s.GetKeep())
	} else {
		a.note("no schedule")
	}
	return a.print(status, func() *table { return taskTable(status.GetTasks()...) })
}

func (a *app) backupCancel(ctx context.Context, c *codegraph.Client) error {
	status, err := c.BackupStatus(ctx)
	if err != nil {
		return err
	}
	tasks := status.GetTasks()
	if len(tasks) == 0 || tasks[0].GetState() != taskRunning {
		return graph.Errorf("", graph.KindNotFound, "no backup or restore is running")
	}
	task, err := c.CancelBackup(ctx, tasks[0].GetRequestId())
	if err != nil {
		return err
	}
	return a.reportTask(ctx, c, task, false)
}
