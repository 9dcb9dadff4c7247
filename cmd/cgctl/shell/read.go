package shell

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/reeflective/readline"
)

// plain reads a file or a pipe, one statement at a time.
type plain struct {
	in    *bufio.Scanner
	ready []string
	rest  string
}

// longestLine bounds a line of a script.
const longestLine = 1 << 20

func newPlain(in io.Reader) *plain {
	p := &plain{in: bufio.NewScanner(&decoder{raw: bufio.NewReader(in)})}
	p.in.Buffer(nil, longestLine)
	return p
}

func (p *plain) read() (string, error) {
	for len(p.ready) == 0 {
		if !p.in.Scan() {
			last := p.rest
			p.rest = ""
			switch err := p.in.Err(); {
			case err != nil:
				return "", err
			case last == "":
				return "", io.EOF
			}
			return last, nil
		}
		p.ready, p.rest = split(p.rest + "\n" + p.in.Text())
	}
	next := p.ready[0]
	p.ready = p.ready[1:]
	return next, nil
}

// terminal reads from a terminal with editing, history and completion.
type terminal struct {
	rl    *readline.Shell
	shell *shell
}

func newTerminal(s *shell) *terminal {
	t := &terminal{readline.NewShell(), s}
	t.rl.Prompt.Primary(func() string { return "cgctl> " })
	t.rl.Prompt.Secondary(func() string { return "    -> " })
	t.rl.AcceptMultiline = func(line []rune) bool {
		_, rest := split(string(line))
		return rest == ""
	}
	t.rl.Completer = t.complete
	if s.History != "" && keepHistory(s.History) == nil {
		t.rl.History.AddFromFile("history", s.History)
	}
	return t
}

// keepHistory makes the file if it is not there: else nothing would be written to it.
func keepHistory(name string) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return f.Close()
}

func (t *terminal) read() (string, error) {
	for {
		line, err := t.rl.Readline()
		if errors.Is(err, readline.ErrInterrupt) {
			continue
		}
		return line, err
	}
}

// completeWithin bounds what the cluster is asked while somebody waits for a word.
const completeWithin = time.Second

// complete lists the words that fit before the cursor.
func (t *terminal) complete(line []rune, cursor int) readline.Completions {
	text := string(line[:cursor])
	kind, word := wanted(text)
	ctx, cancel := context.WithTimeout(context.Background(), completeWithin)
	defer cancel()
	found := fitting(t.shell.words(ctx, kind, word), word)
	// readline replaces all since the last space: what stands before the word comes along.
	blank := text[strings.LastIndexAny(text, " \t\n")+1:]
	return readline.CompleteValues(found...).Prefix(strings.TrimSuffix(blank, word))
}

func (s *shell) words(ctx context.Context, kind Kind, word string) []string {
	switch kind {
	case Keywords:
		return keywords
	case commandNames:
		return commands
	case parameters:
		var out []string
		for name := range s.params {
			out = append(out, name)
		}
		return out
	case Files:
		found, _ := filepath.Glob(word + "*") // a pattern that is none finds nothing
		return found
	}
	return s.Cluster.Words(ctx, kind, word)
}
