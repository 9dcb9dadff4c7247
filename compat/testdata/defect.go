package node

// This file is laid over package node to build the bad releases of the upgrade tests.

import (
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/codegraphdb/codegraph/graph"
)

var (
	defectName    = filepath.Base(os.Args[0])
	defectQueries atomic.Int64
)

func init() {
	if defectName == "exits" && os.Args[1] == "start" {
		os.Exit(1)
	}
}

func defect(method string) error {
	query := strings.HasSuffix(method, "/Execute")
	if query {
		defectQueries.Add(1)
	}
	switch n := defectQueries.Load(); {
	case n == 0:
	case defectName == "crashes":
		os.Exit(2)
	case defectName == "freezes":
		return syscall.Kill(os.Getpid(), syscall.SIGSTOP)
	case defectName == "hangs": // every request, while the node stays ready
		select {}
	case defectName == "errs" && query && n%10 == 0:
		return graph.Errorf(method, graph.KindInternal, "a defect")
	}
	return nil
}
