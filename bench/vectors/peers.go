package main

import (
	"bufio"
	"context"
	_ "embed" // for peersScript
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
)

//go:embed peers.py
var peersScript string

// peers is the Python process that holds the indexes of hnswlib and Faiss.
type peers struct {
	process  *exec.Cmd
	requests io.WriteCloser
	replies  *json.Decoder
}

type request struct {
	Op      string `json:"op"`
	System  string `json:"system"`
	Index   string `json:"index"`
	Setting string `json:"setting"`
	Batch   bool   `json:"batch"`
}

type reply struct {
	pass
	Bytes, Huge int64
}

// peerIndex names an index and the parameter that trades its speed for recall.
type peerIndex struct {
	system, name string
	setting      string // a format with one %d
	first        int
}

func startPeers(ctx context.Context, c config, dir string, d dataset) (*peers, error) {
	rows, queries := filepath.Join(dir, "rows.f32"), filepath.Join(dir, "queries.f32")
	if err := errors.Join(writeVectors(rows, d.rows), writeVectors(queries, d.queries)); err != nil {
		return nil, err
	}
	process := exec.CommandContext(ctx, c.python, "-c", peersScript, rows, queries, c.out,
		strconv.Itoa(len(d.rows[0])), strconv.Itoa(k), strconv.Itoa(runtime.GOMAXPROCS(0)))
	process.Env = append(os.Environ(), "GLIBC_TUNABLES=glibc.malloc.hugetlb=1",
		"OMP_WAIT_POLICY=passive") // idle threads must not spin while another index is timed
	process.Stderr = os.Stderr
	stdin, err := process.StdinPipe()
	if err != nil {
		return nil, err
	}
	stdout, err := process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return &peers{process, stdin, json.NewDecoder(stdout)}, process.Start()
}

func (p *peers) close() error { return errors.Join(p.requests.Close(), p.process.Wait()) }

func (p *peers) call(r request) (reply, error) {
	var out reply
	err := json.NewEncoder(p.requests).Encode(r)
	if err == nil {
		err = p.replies.Decode(&out)
	}
	if err != nil {
		return out, fmt.Errorf("peers: %s %s: %w", r.Op, r.Index, err)
	}
	return out, nil
}

func (p *peers) build(index peerIndex) (*curve, error) {
	built, err := p.call(request{Op: "build", System: index.system, Index: index.name})
	if err != nil {
		return nil, err
	}
	log.Printf("built %s %s: %d MiB; huge pages grew by %d MiB",
		index.system, index.name, built.Bytes>>20, built.Huge>>20)
	c := &curve{System: index.system, Index: index.name, Setting: index.setting, first: index.first,
		Bytes: built.Bytes, BuildSeconds: built.Seconds}
	c.search = p.searcher(c, false)
	return c, nil
}

func (p *peers) searcher(c *curve, batch bool) func(int) (pass, error) {
	return func(value int) (pass, error) {
		out, err := p.call(request{"search", c.System, c.Index, fmt.Sprintf(c.Setting, value), batch})
		return out.pass, err
	}
}

func writeVectors(path string, vectors [][]float32) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriterSize(file, 1<<20)
	for _, v := range vectors {
		_ = binary.Write(w, binary.NativeEndian, v) // Flush reports the error
	}
	return errors.Join(w.Flush(), file.Close())
}
