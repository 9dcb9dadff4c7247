package main

import (
	"cmp"
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

func (a *app) backupPinCommand() *cobra.Command {
	list := &cobra.Command{Use: "list", Args: cobra.NoArgs, Example: "  cgctl backup pin list",
		Short: "List the backups that keep deleted data from being freed",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				resp, err := c.BackupPins(ctx)
				if err != nil {
					return err
				}
				return a.print(resp, func() *table { return pinTable(resp.GetPins()...) })
			})
		}}
	release := &cobra.Command{Use: "release <pin>|<backup>", Args: cobra.ExactArgs(1),
		Example: "  cgctl backup pin release 20260102-150405.000-k3xq",
		Short:   "Release a pin, so that deleted data can be freed",
		Long: "Release a pin, so that deleted data can be freed. The backup stays complete, but the " +
			"next one at its location may be a full one.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				pin, err := c.ReleaseBackupPin(ctx, args[0])
				if err != nil {
					return err
				}
				defer a.note("released")
				return a.print(pin, func() *table { return pinTable(pin) })
			})
		}}
	return noun("pin", "List and release the pins that backups hold", list, release)
}

func pinTable(pins ...*adminv1.BackupPin) *table {
	t := newTable("PIN", "BACKUP", "TIME", "EXPIRES", "LOCATION")
	for _, p := range pins {
		t.add(p.GetName(), cmp.Or(p.GetBackupId(), "?"), instant(p.GetTimestamp()),
			time.UnixMilli(p.GetExpiresMillis()).UTC().Format(time.RFC3339), cmp.Or(p.GetLocation(), "?"))
	}
	return t
}
