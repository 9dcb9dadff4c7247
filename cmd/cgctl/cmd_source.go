package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/ingest"
)

// orderFlags are the flags of commands that queue a job.
type orderFlags struct {
	history uint32
	wait    bool
}

func (o *orderFlags) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.Uint32Var(&o.history, "history", 0, "ingest this many recent first-parent commits, oldest "+
		"first, and keep them readable with --as-of")
	f.BoolVar(&o.wait, "wait", false, "show progress and wait for the job to finish")
}

func (a *app) repoAddCommand() *cobra.Command {
	var order orderFlags
	req := &adminv1.AddJobRequest{Source: &adminv1.Source{}}
	cmd := &cobra.Command{Use: "add URL|PATH",
		Example: "  cgctl repo add https://example.com/shop.git --history 10 --wait",
		Short:   "Register a git repository and queue an ingest job",
		Long: "Register a git URL or local path and queue a job to ingest it. The cluster's workers " +
			"run the job. Use `cgctl repo sync` to ingest later commits.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := describeSource(cmd.Context(), req, args[0]); err != nil {
				return err
			}
			return a.order(cmd, req, order)
		}}
	order.register(cmd)
	f := cmd.Flags()
	f.StringVar(&req.Repo, "name", "", "repository name (default: from the URL or path)")
	f.StringVar(&req.Source.Ref, "ref", "", "branch or tag to ingest (default: the source's HEAD)")
	f.StringVar(&req.Source.CredentialsFile, "credentials", "",
		"file on the worker machines with https://USER:PASSWORD@HOST lines or an SSH private key")
	f.BoolVar(&req.Replace, "replace", false,
		"reuse the name even if it belongs to another source or an unrelated repository")
	return cmd
}

func (a *app) repoSyncCommand() *cobra.Command {
	var order orderFlags
	req := &adminv1.AddJobRequest{}
	cmd := &cobra.Command{Use: "sync NAME [REVISION]",
		Example: "  cgctl repo sync shop v1.2.0 --wait",
		Short:   "Queue a job to update a registered repository",
		Long: "Queue a job to ingest the latest commit of a registered repository, or the given " +
			"branch, tag or commit. Nothing is written if that revision is already current.",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if req.Repo = args[0]; len(args) == 2 {
				req.Revision = args[1]
			}
			return a.order(cmd, req, order)
		}}
	order.register(cmd)
	cmd.Flags().BoolVar(&req.Rewind, "rewind", false,
		"allow a revision that does not descend from the current one")
	return cmd
}

// describeSource fills in what the argument says.
func describeSource(ctx context.Context, req *adminv1.AddJobRequest, arg string) error {
	arg = strings.TrimPrefix(arg, "file://")
	if _, err := os.Stat(arg); err != nil && !filepath.IsAbs(arg) {
		req.Source.Url = arg
		req.Repo = cmp.Or(req.GetRepo(), ingest.RemoteName(arg))
		return nil
	}
	if path, name := bareRepository(ctx, arg); path != "" {
		host, err := os.Hostname()
		req.Source.Url, req.Source.Host, req.Repo = path, host, cmp.Or(req.GetRepo(), name)
		return err
	}
	project, err := ingest.Discover(ctx, arg, ingest.DiscoverOptions{})
	if err != nil {
		return err
	}
	defer project.Close()
	if _, err := os.Stat(filepath.Join(project.Root, ".git")); err != nil || project.Commit == "" {
		return invalid("%s is not the root of a git repository with a commit", arg).
			WithRemedy("use `cgctl ingest %s` for a plain directory", arg)
	}
	req.Source.Url = project.Root
	req.Repo = cmp.Or(req.GetRepo(), project.Name)
	req.Source.Host, err = os.Hostname()
	return err
}

// order queues a job and shows it, or what came of it.
func (a *app) order(cmd *cobra.Command, req *adminv1.AddJobRequest, o orderFlags) error {
	req.History = o.history
	var job *adminv1.Job
	err := a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
		resp, err := c.AddJob(ctx, req)
		job = resp.GetJob()
		return err
	})
	if err != nil {
		return err
	}
	if o.wait {
		return a.follow(cmd.Context(), job.GetOperation())
	}
	fmt.Fprintf(a.err, "# follow it with `cgctl job show %d --wait`\n", job.GetId())
	return a.print(job, func() *table { return jobTable(job) })
}
