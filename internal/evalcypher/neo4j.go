package main

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// neo4j answers statements with an embedded Neo4j, which it starts when it is first needed. It
// keeps the answers in its directory, so that a second run takes seconds.
type neo4j struct {
	dir     string // has the file classpath
	source  string // Runner.java
	data    string
	process *exec.Cmd
	in      io.WriteCloser
	out     *bufio.Reader
}

func (n *neo4j) start() error {
	classpath, err := os.ReadFile(filepath.Join(n.dir, "classpath"))
	if err != nil {
		return err
	}
	if n.data, err = os.MkdirTemp("", "neo4j"); err != nil {
		return err
	}
	process := exec.Command("java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx2g", "-cp",
		string(classpath), n.source,
		n.data)
	process.Stderr = os.Stderr
	if n.in, err = process.StdinPipe(); err != nil {
		return err
	}
	out, err := process.StdoutPipe()
	if err != nil {
		return err
	}
	if err := process.Start(); err != nil {
		return err
	}
	n.process, n.out = process, bufio.NewReader(out)
	return nil
}

func (n *neo4j) stop() error {
	if n.process == nil {
		return nil
	}
	return errors.Join(n.in.Close(), n.process.Wait(), os.RemoveAll(n.data))
}

// answers runs statements on an empty graph.
func (n *neo4j) answers(statements []string) ([]string, error) {
	kept := filepath.Join(n.dir,
		fmt.Sprintf("%x.txt", sha256.Sum256([]byte(strings.Join(statements, "\n")))))
	if data, err := os.ReadFile(kept); err == nil {
		if answers := strings.Split(string(data), "\n"); len(answers) == len(statements) {
			return answers, nil
		}
	}
	if n.process == nil {
		if err := n.start(); err != nil {
			return nil, err
		}
	}
	var answers []string
	for _, statement := range append([]string{"MATCH (n) DETACH DELETE n"}, statements...) {
		order := "u"
		if lastOrder.MatchString(statement) {
			order = "o"
		}
		if _, err := fmt.Fprintln(n.in, order+statement); err != nil {
			return nil, fmt.Errorf("writing to Neo4j: %w", err)
		}
		line, err := n.out.ReadString('\n')
		if err != nil {
			return nil, fmt.Errorf("reading from Neo4j: %w", err)
		}
		answers = append(answers, strings.TrimSuffix(line, "\n"))
	}
	return answers[1:], os.WriteFile(kept, []byte(strings.Join(answers[1:], "\n")), 0o644)
}
