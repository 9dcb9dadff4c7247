package main

import (
	"context"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/cmd/cgctl/rollout"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// rolloutFlags choose how nodes are restarted, and with what.
type rolloutFlags struct {
	statefulSet, kubeContext string
	dev                      bool
	dir                      string
	script                   string
	to                       string
}

func (f *rolloutFlags) register(cmd *cobra.Command) *cobra.Command {
	flags := cmd.Flags()
	flags.StringVar(&f.statefulSet, "statefulset", "",
		"restart the pods of this StatefulSet, [NAMESPACE/]NAME, through kubectl")
	flags.StringVar(&f.kubeContext, "kube-context", "", "kubectl context (default: the current one)")
	flags.BoolVar(&f.dev, "dev", false, "restart the nodes of the local development cluster")
	flags.StringVar(&f.dir, "dir", devDir, "directory of the development cluster")
	flags.StringVar(&f.script, "restart-command", "", "shell command that restarts the node "+
		"$UPGRADE_NODE ($UPGRADE_HOST, $UPGRADE_ADDRESS) with the version $UPGRADE_RELEASE")
	cmd.MarkFlagsMutuallyExclusive("statefulset", "dev", "restart-command")
	return cmd
}

func (f *rolloutFlags) registerTarget(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVar(&f.to, "to", "", "the new release: an image (--statefulset), the path of "+
		"a codegraphd (--dev) or a version (--restart-command)")
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		if f.to == "" {
			return invalid("--to is required")
		}
		if f.dev {
			f.to, err = filepath.Abs(f.to)
		}
		return err
	}
	return f.register(cmd)
}

// driver follows the flags, or else the recorded driver. A command or a directory is never taken
// from the record: both decide what runs on this machine.
func (a *app) driver(ctx context.Context, f rolloutFlags, recorded string) (rollout.Driver, error) {
	if f.statefulSet == "" && !f.dev && f.script == "" {
		switch kind, where, _ := strings.Cut(recorded, " "); kind {
		case "statefulset":
			f.statefulSet = where
		case "dev":
			f.dev = true
		case "command":
			return nil, invalid("the restart command is not stored").
				WithRemedy("pass --restart-command again")
		}
	}
	switch {
	case f.statefulSet != "":
		return rollout.OpenStatefulSet(ctx, f.statefulSet, f.kubeContext)
	case f.dev:
		c, err := localcluster.Open(f.dir)
		return rollout.Dev{Cluster: c}, err
	case f.script != "":
		return rollout.Command{Script: f.script, Output: a.err}, nil
	}
	return nil, invalid("one of --statefulset, --dev and --restart-command is required")
}

// withRollout connects and calls run. Without --to, the command continues the recorded rollout.
func (a *app) withRollout(cmd *cobra.Command, f *rolloutFlags,
	run func(context.Context, *rollout.Rollout) error) error {
	return a.askLong(cmd, func(ctx context.Context, c *codegraph.Client) (err error) {
		r := &rollout.Rollout{Cluster: c, Store: rollout.JobStore{Client: c},
			Log: func(text string) { a.note("%s", text) }}
		recorded := ""
		if f.to == "" {
			record, err := r.Store.Load(ctx)
			if err != nil {
				return err
			}
			if record == nil {
				return rollout.NoRecord()
			}
			recorded = record.Driver
		}
		if r.Driver, err = a.driver(ctx, *f, recorded); err != nil {
			return err
		}
		p, err := a.newProber(ctx, c)
		if err != nil {
			return err
		}
		defer p.close()
		r.Probe = p.probe
		return run(ctx, r)
	})
}

// printRollout prints how a rollout has ended, unless that is an error.
func (a *app) printRollout(record *rollout.Record, err error) error {
	if err != nil {
		return err
	}
	if record.Paused { // a script must not go on as if all nodes were replaced
		return graph.Errorf("", graph.KindConflict, "the rollout is paused").
			WithRemedy("continue with `cgctl upgrade resume`")
	}
	report := reportRollout(record, nil)
	if a.flags.output != formatTable {
		return a.printValue(report)
	}
	if record.Phase == rollout.Upgraded {
		defer a.note("next: `cgctl upgrade finalize`; until then `cgctl upgrade rollback` is possible")
	}
	return a.printTable(rolloutTable(report))
}

func (a *app) upgradeCheckCommand() *cobra.Command {
	var f rolloutFlags
	return f.registerTarget(&cobra.Command{Use: "check", Args: cobra.NoArgs,
		Short:   "Check that an upgrade can start; exit 7 if not",
		Example: "  cgctl upgrade check --statefulset codegraph --to codegraphd:v2",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.withRollout(cmd, &f, func(ctx context.Context, r *rollout.Rollout) error {
				findings, err := r.Check(ctx, f.to)
				if err == nil {
					err = a.printFindings(findings)
				}
				if err != nil {
					return err
				}
				return rollout.Refusal(findings)
			})
		}})
}

func (a *app) printFindings(findings []rollout.Finding) error {
	if a.flags.output != formatTable {
		return a.printValue(map[string]any{"checks": findings})
	}
	t := newTable("CHECK", "RESULT")
	for _, f := range findings {
		if f.Problem == "" {
			t.add(f.Check, "ok")
		} else {
			t.add(f.Check, "failed: "+f.Problem)
		}
	}
	return a.printTable(t)
}

func (a *app) upgradeStartCommand() *cobra.Command {
	var f rolloutFlags
	gates := rollout.Gates{CanarySoak: time.Minute, Soak: 20 * time.Second,
		NodeTimeout: 5 * time.Minute}
	cmd := f.registerTarget(&cobra.Command{Use: "start", Args: cobra.NoArgs,
		Short: "Upgrade the nodes one at a time, and roll back on failure",
		Long: "Upgrade the nodes one at a time: wait until a node is safe to stop, drain it, replace " +
			"it, wait for it to catch up, and watch it. The first node is the canary. If a node " +
			"crashes, hangs or fails requests, all nodes are rolled back and the exit code is 7.",
		Example: "  cgctl upgrade start --statefulset codegraph --to codegraphd:v2\n" +
			"  cgctl upgrade start --dev --to v2/codegraphd\n" +
			"  cgctl upgrade start --to v2 --restart-command 'ssh $UPGRADE_HOST install-codegraph " +
			"$UPGRADE_RELEASE'",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !(gates.MaxErrorRate >= 0 && gates.MaxErrorRate <= 1) || gates.NodeTimeout <= 0 {
				return invalid("--max-error-rate must be between 0 and 1, and --node-timeout above 0")
			}
			return a.withRollout(cmd, &f, func(ctx context.Context, r *rollout.Rollout) error {
				return a.printRollout(r.Start(ctx, f.to, gates))
			})
		}})
	flags := cmd.Flags()
	flags.Var((*durationFlag)(&gates.CanarySoak), "canary-soak", "how long to watch the first node")
	flags.Var((*durationFlag)(&gates.Soak), "soak", "how long to watch each other node")
	flags.Var((*durationFlag)(&gates.NodeTimeout), "node-timeout",
		"how long a node may take to become safe to stop, and to catch up")
	flags.Float64Var(&gates.MaxErrorRate, "max-error-rate", 0.01,
		"fraction of requests that may fail during a soak")
	return cmd
}

func (a *app) upgradeResumeCommand() *cobra.Command {
	var f rolloutFlags
	return f.register(&cobra.Command{Use: "resume", Args: cobra.NoArgs,
		Short: "Continue a paused or interrupted upgrade or rollback", Example: "  cgctl upgrade resume",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.withRollout(cmd, &f, func(ctx context.Context, r *rollout.Rollout) error {
				return a.printRollout(r.Resume(ctx))
			})
		}})
}

func (a *app) upgradeRollbackCommand() *cobra.Command {
	var f rolloutFlags
	return f.register(&cobra.Command{Use: "rollback", Args: cobra.NoArgs,
		Short:   "Return the nodes to the previous release; possible until finalize",
		Example: "  cgctl upgrade rollback",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.withRollout(cmd, &f, func(ctx context.Context, r *rollout.Rollout) error {
				return a.printRollout(r.Rollback(ctx))
			})
		}})
}

func (a *app) upgradePauseCommand() *cobra.Command {
	return &cobra.Command{Use: "pause", Args: cobra.NoArgs, Example: "  cgctl upgrade pause",
		Short: "Stop the running rollout after its current node",
		RunE:  func(cmd *cobra.Command, _ []string) error { return a.ask(cmd, a.pauseRollout) }}
}

func (a *app) pauseRollout(ctx context.Context, c *codegraph.Client) error {
	store := rollout.JobStore{Client: c}
	record, err := store.Load(ctx)
	if err != nil {
		return err
	}
	if !record.Unfinished() {
		return graph.Errorf("", graph.KindConflict, "no rollout is in progress")
	}
	record.Paused = true
	if err := store.Save(ctx, record); err != nil {
		return err
	}
	a.note("the rollout stops after its current node; continue with `cgctl upgrade resume`")
	return nil
}
