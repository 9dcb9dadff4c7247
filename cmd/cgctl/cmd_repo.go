package main

import (
	"bufio"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

func (a *app) repoCommand() *cobra.Command {
	return noun("repo", "Manage repositories", a.repoAddCommand(), a.repoSyncCommand(),
		a.repoListCommand(), a.repoShowCommand(), a.repoDeleteCommand(), a.repoExportCommand(),
		a.repoAuditCommand())
}

func (a *app) repoListCommand() *cobra.Command {
	return &cobra.Command{Use: "list", Short: "List the repositories", Args: cobra.NoArgs,
		Example: "  cgctl repo list",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				resp, err := c.Repositories(ctx, "")
				if err != nil {
					return err
				}
				return a.print(resp, func() *table { return repoTable(resp.GetRepositories()) })
			})
		}}
}

func repoTable(repos []*adminv1.Repository) *table {
	t := newTable("NAME", "REVISION", "AT", "FILES", "LINES", "VERTICES", "EDGES", "UNRESOLVED",
		"IMPORTING").numbers(3, 4, 5, 6, 7)
	for _, r := range repos {
		t.add(r.GetName(), render.ShortRevision(r.GetRevision()), instant(r.GetTimestamp()), r.GetFiles(),
			r.GetLines(), r.GetVertices(), r.GetEdges(), r.GetUnresolved(), r.GetImporting())
	}
	return t
}

func (a *app) repoShowCommand() *cobra.Command {
	return &cobra.Command{Use: "show NAME", Short: "Show one repository", Args: cobra.ExactArgs(1),
		Example: "  cgctl repo show shop",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				r, err := importer.FindRepository(ctx, c, args[0])
				if graph.IsKind(err, graph.KindNotFound) {
					r, err = addedRepository(ctx, c, args[0], err)
				}
				if err != nil {
					return err
				}
				return a.print(r, func() *table { return repoDetails(r) })
			})
		}}
}

// addedRepository returns a repository of which only the source is known yet, else the error.
func addedRepository(ctx context.Context, c *codegraph.Client, name string, otherwise error) (
	*adminv1.Repository, error) {
	resp, err := c.Sources(ctx, name)
	if err != nil || len(resp.GetSources()) == 0 {
		return nil, otherwise
	}
	return &adminv1.Repository{Name: name, Source: resp.GetSources()[0]}, nil
}

func repoDetails(r *adminv1.Repository) *table {
	t := newTable("FIELD", "VALUE")
	t.add("name", r.GetName())
	if s := r.GetSource(); s != nil {
		t.add("from", strings.TrimSpace(s.GetUrl()+" "+s.GetRef()))
	}
	if r.GetRevision() == "" && r.GetImporting() == "" {
		t.add("revision", "none yet; `cgctl job list --repo "+r.GetName()+"` shows why")
		return t
	}
	t.add("revision", r.GetRevision())
	if r.GetNeedsIngest() {
		t.add("outdated", "an earlier release ingested it; run `cgctl ingest` or `cgctl repo sync`")
	}
	t.add("at", instant(r.GetTimestamp()))
	t.add("revisions", r.GetRevisions())
	t.add("files", fmt.Sprintf("%d, %d skipped, %d partially parsed", r.GetFiles(),
		r.GetSkippedFiles(), r.GetPartialFiles()))
	t.add("lines", r.GetLines())
	t.add("vertices", r.GetVertices())
	t.add("edges", r.GetEdges())
	t.add("unresolved", r.GetUnresolved())
	t.add("packages", strings.Join(r.GetPackages(), ", "))
	var inputs, foreign []string
	for _, in := range r.GetInputs() {
		inputs = append(inputs, in.GetRepo()+" at "+render.ShortRevision(in.GetRevision()))
	}
	for _, f := range r.GetForeign() {
		foreign = append(foreign, f.GetPackage()+" of "+f.GetRepo())
	}
	t.add("resolved against", orNone(inputs))
	t.add("foreign packages", orNone(foreign))
	if r.GetImporting() != "" {
		since := time.UnixMilli(r.GetImportingSinceMillis()).UTC().Format(time.RFC3339)
		t.add("importing", r.GetImporting()+" since "+since)
	}
	return t
}

func orNone(list []string) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(list, ", ")
}

func (a *app) repoDeleteCommand() *cobra.Command {
	return &cobra.Command{Use: "delete NAME", Short: "Delete a repository",
		Example: "  cgctl repo delete shop",
		Long:    "Delete a repository's graph, unregister its source and cancel its jobs.",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx := cmd.Context()
			if a.flags.timeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, a.flags.timeout)
				defer cancel()
			}
			return a.connect(ctx, func(ctx context.Context, c *codegraph.Client) error {
				return a.deleteRepository(ctx, c, args[0])
			})
		}}
}

// deleteRepository also removes one that was added and never taken in.
func (a *app) deleteRepository(ctx context.Context, c *codegraph.Client, name string) error {
	forgotten := c.ForgetSource(ctx, name)
	if forgotten != nil && !graph.IsKind(forgotten, graph.KindNotFound) {
		return forgotten
	}
	if _, err := importer.FindRepository(ctx, c, name); err != nil {
		if forgotten == nil && graph.IsKind(err, graph.KindNotFound) {
			return nil
		}
		return err
	}
	at, err := c.DeleteRepository(ctx, name)
	for until := time.Now().Add(jobEndsWithin); graph.ReasonOf(err) == graph.ReasonLocked &&
		forgotten == nil && time.Now().Before(until); at, err = c.DeleteRepository(ctx, name) {
		time.Sleep(followEvery) // a worker has yet to hear that its job was ended
	}
	if err != nil {
		return err
	}
	a.note("deleted %s at %s", name, instant(uint64(at)))
	return nil
}

func (a *app) repoExportCommand() *cobra.Command {
	read := &a.read
	var format string
	var safe bool
	cmd := &cobra.Command{Use: "export NAME",
		Example: "  cgctl repo export shop --format csv",
		Short:   "Export a repository's vertices and edges to standard output",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			w, err := newExporter(format, safe, a.out)
			if err != nil {
				return err
			}
			ctx := cmd.Context()
			if a.flags.timeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, a.flags.timeout)
				defer cancel()
			}
			return a.connect(ctx, func(ctx context.Context, c *codegraph.Client) error {
				return a.export(c.Export(ctx, &queryv1.ExportRequest{Repo: args[0],
					Options: read.options()}), w)
			})
		}}
	f := cmd.Flags()
	f.BoolVar(&read.strong, "strong", false, "linearizable read: see every acknowledged write")
	f.StringVar(&format, "format", "jsonl", "export format: csv or jsonl")
	f.BoolVar(&safe, "spreadsheet-safe", false,
		"in csv, escape control characters and put ' before cells that would be formulas")
	return cmd
}

func (a *app) export(messages iter.Seq2[*queryv1.ExportResponse, error], w exporter) error {
	count := 0
	for m, err := range messages {
		if err != nil {
			_ = w.end()
			return err
		}
		if t := m.GetTrailer(); t != nil {
			if err := w.end(); err != nil {
				return err
			}
			return a.trailer(count, "row", t)
		}
		count++
		if err := w.write(m); err != nil {
			return err
		}
	}
	return w.end()
}

// exporter writes vertices and edges in one format.
type exporter interface {
	write(*queryv1.ExportResponse) error
	end() error
}

func newExporter(format string, safe bool, out io.Writer) (exporter, error) {
	buffered := bufio.NewWriterSize(out, 1<<16)
	switch format {
	case "jsonl":
		if safe {
			return nil, invalid("--spreadsheet-safe needs --format csv")
		}
		return &jsonLines{buffered}, nil
	case "csv":
		return &csvLines{csv.NewWriter(buffered), buffered, false, safe}, nil
	}
	return nil, invalid("unknown export format %q", format).WithRemedy("use csv or jsonl")
}

// jsonLines writes one object a line: {"symbol": …} or {"edge": …}.
type jsonLines struct{ out *bufio.Writer }

func (j *jsonLines) write(m *queryv1.ExportResponse) error {
	line := map[string]any{}
	if s := m.GetSymbol(); s != nil {
		line["symbol"] = render.Message{Proto: s}
	} else {
		line["edge"] = render.Message{Proto: m.GetEdge()}
	}
	b, err := json.Marshal(line)
	if err != nil {
		return err
	}
	_, err = j.out.Write(append(safetext.JSON(b), '\n'))
	return err
}

func (j *jsonLines) end() error { return j.out.Flush() }

// csvLines writes vertices and edges under one header; the first column tells them apart.
type csvLines struct {
	w     *csv.Writer
	out   *bufio.Writer
	begun bool
	safe  bool // for spreadsheets
}

var csvHeader = []string{"record", "id", "kind", "qualified_name", "path", "line", "end_line",
	"language", "signature", "key", "source_id", "target_id", "resolution", "count"}

func (c *csvLines) write(m *queryv1.ExportResponse) error {
	if err := c.begin(); err != nil {
		return err
	}
	if s := m.GetSymbol(); s != nil {
		return c.record([]string{"vertex", s.GetId(), s.GetKind(), s.GetQualifiedName(), s.GetPath(),
			number(s.GetLine()), number(s.GetEndLine()), s.GetLanguage(), s.GetSignature(),
			s.GetKey(), "", "", "", ""})
	}
	e := m.GetEdge()
	path, line := "", ""
	if len(e.GetSites()) > 0 {
		path, line = e.GetSites()[0].GetPath(), number(e.GetSites()[0].GetLine())
	}
	return c.record([]string{"edge", "", e.GetType(), "", path, line, "", "", "", "",
		e.GetSourceId(), e.GetTargetId(), e.GetResolution(), number(e.GetCount())})
}

func (c *csvLines) record(cells []string) error {
	if c.safe {
		cells = texts(cells, safetext.Cell)
	}
	return c.w.Write(cells)
}

func (c *csvLines) begin() error {
	if c.begun {
		return nil
	}
	c.begun = true
	return c.w.Write(csvHeader)
}

func (c *csvLines) end() error {
	if err := c.begin(); err != nil {
		return err
	}
	c.w.Flush()
	if err := c.w.Error(); err != nil {
		return err
	}
	return c.out.Flush()
}

func number(n uint32) string { return strconv.FormatUint(uint64(n), 10) }
