package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// Help lists what can be entered.
const Help = `A query may span several lines and ends with a semicolon.
  :param name=value   set a parameter ($name in queries); the value is JSON, else a string
  :param              list the parameters
  :explain QUERY;     show the plan of a query
  :profile QUERY;     run a query and show the cost of each plan step
  :callers SYMBOL     run that cgctl command; also :callees, :impact, :symbol, :search
  :use CONTEXT        switch to another context
  :source FILE        run the statements of a file
  :help               show this help
  :quit               exit (also Ctrl-D)
Tab completes schema names; Ctrl-C cancels a query.
`

// Cluster is whom a shell asks. Answers are printed by it.
type Cluster interface {
	// Query runs a query; parameters are as they were entered.
	Query(ctx context.Context, text string, params map[string]string) error
	// Explain shows the plan of a query.
	Explain(ctx context.Context, text string) error
	// Run runs another command of the program.
	Run(ctx context.Context, verb, argument string) error
	// Use asks another cluster from now on.
	Use(ctx context.Context, name string) error
	// Words lists words of a kind that begin with a prefix, or more.
	Words(ctx context.Context, kind Kind, prefix string) []string
}

// Options are what a shell is made of.
type Options struct {
	Cluster  Cluster
	In       io.Reader
	Err      io.Writer
	Terminal bool          // somebody types
	Pages    *Pages        // where answers wait to be shown; nil: they go their own way
	History  string        // file; empty: none is kept
	Timeout  time.Duration // of a statement
	Show     func(error)   // explains an error
}

// shell is one run.
type shell struct {
	Options
	params map[string]string
	lines  lineReader
	depth  int // of :source
}

// lineReader gives what was entered, one or more whole statements; io.EOF ends it.
type lineReader interface {
	read() (string, error)
}

// Run reads statements until there are no more.
func Run(ctx context.Context, o Options) error {
	s := &shell{Options: o, params: map[string]string{}}
	if !o.Terminal {
		s.lines = newPlain(o.In)
		return s.script(ctx)
	}
	fmt.Fprintln(o.Err, "# type :help for commands; end a query with a semicolon")
	s.lines = newTerminal(s)
	return s.interactive(ctx)
}

// errQuit ends the shell in order.
var errQuit = errors.New("quit")

// interactive shows errors and goes on (SH3).
func (s *shell) interactive(ctx context.Context) error {
	for {
		text, err := s.lines.read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		for _, statement := range Statements(text) {
			began, read := time.Now(), s.Pages.Read()
			err := s.one(ctx, statement)
			s.Pages.Flush()
			took := time.Since(began) - (s.Pages.Read() - read)
			if errors.Is(err, errQuit) {
				return nil
			}
			if err != nil {
				s.Show(err)
			} else if !strings.HasPrefix(statement, ":") {
				fmt.Fprintf(s.Err, "# %s round trip\n", took.Round(time.Millisecond/10))
			}
		}
	}
}

// script ends with the first error (SH3).
func (s *shell) script(ctx context.Context) error {
	for ctx.Err() == nil {
		statement, err := s.lines.read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = s.one(ctx, statement)
		}
		if errors.Is(err, errQuit) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// one runs one statement; Ctrl-C ends it (SH2).
func (s *shell) one(ctx context.Context, text string) error {
	ctx, stop := signal.NotifyContext(context.WithoutCancel(ctx), os.Interrupt)
	defer stop()
	verb, rest := verbOf(text)
	if verb == ":source" { // each of its statements has a time of its own
		return s.source(ctx, rest)
	}
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	if strings.HasPrefix(text, ":") {
		return s.command(ctx, verb, rest)
	}
	return s.Cluster.Query(ctx, text, s.params)
}

// commands are what begins with a colon.
var commands = []string{":help", ":param", ":explain", ":profile", ":use", ":source", ":callers",
	":callees", ":impact", ":symbol", ":search", ":quit", ":exit"}

// verbOf cuts a command into its name and the rest.
func verbOf(text string) (verb, rest string) {
	verb = text
	if i := strings.IndexAny(text, " \t\n"); i >= 0 {
		verb, rest = text[:i], strings.TrimSpace(text[i:])
	}
	return strings.TrimSuffix(verb, ";"), strings.TrimSpace(strings.TrimSuffix(rest, ";"))
}

func (s *shell) command(ctx context.Context, verb, rest string) error {
	switch verb {
	case ":quit", ":exit":
		return errQuit
	case ":help":
		fmt.Fprint(s.Err, Help)
		return nil
	case ":param":
		return s.param(rest)
	case ":explain":
		return s.Cluster.Explain(ctx, rest)
	case ":profile":
		return s.Cluster.Query(ctx, "PROFILE "+rest, s.params)
	case ":use":
		return s.Cluster.Use(ctx, rest)
	}
	if slices.Contains(commands, verb) {
		return s.Cluster.Run(ctx, verb[1:], rest)
	}
	return refuse("unknown command %s", verb).WithRemedy(":help lists them")
}

func (s *shell) param(text string) error {
	if text == "" {
		for _, name := range slices.Sorted(maps.Keys(s.params)) {
			fmt.Fprintf(s.Err, "$%s = %s\n", name, s.params[name])
		}
		return nil
	}
	name, value, ok := strings.Cut(text, "=")
	name = strings.TrimPrefix(strings.TrimSpace(name), "$")
	if !ok || name == "" {
		return refuse("parameter %q is not name=value", text)
	}
	s.params[name] = strings.TrimSpace(value)
	return nil
}

func refuse(format string, args ...any) *graph.Error {
	return graph.Errorf("", graph.KindInvalid, format, args...)
}

// deepest is how many files may run each other.
const deepest = 8

// source runs a file as a script with the shell's parameters.
func (s *shell) source(ctx context.Context, name string) error {
	if s.depth == deepest {
		return refuse("%s: :source is nested too deeply", name)
	}
	f, err := os.Open(name)
	if err != nil {
		return refuse("%w", err)
	}
	defer f.Close()
	inner := *s
	inner.lines, inner.depth = newPlain(f), s.depth+1
	return inner.script(ctx)
}
