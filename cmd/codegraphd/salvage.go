package main

import (
	"encoding/json"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/node/recovery"
)

// salvageCommand is the part of `cgctl offline recover` that needs the storage engine.
func salvageCommand() *cobra.Command {
	var work, to string
	cmd := &cobra.Command{Use: "salvage <data-dir>...", Hidden: true, Args: cobra.MinimumNArgs(1),
		Short:   "Write a backup from the data directories of stopped nodes",
		Example: "  codegraphd salvage --work scratch --to backup data",
		RunE: func(cmd *cobra.Command, dirs []string) (err error) {
			var archive *backup.Archive
			if to != "" {
				if archive, err = backup.Open(store.Location{Path: to}, ""); err != nil {
					return err
				}
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGTERM, syscall.SIGINT)
			defer stop()
			report, err := recovery.Export(ctx, dirs, work, archive)
			if err != nil {
				return err
			}
			return json.NewEncoder(cmd.OutOrStdout()).Encode(report)
		}}
	cmd.Flags().StringVar(&work, "work", "", "directory for copies of the data directories")
	cmd.Flags().StringVar(&to, "to", "", "directory for the backup (default: only report)")
	_ = cmd.MarkFlagRequired("work") // fails only for an unknown flag
	return cmd
}
