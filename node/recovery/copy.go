package recovery

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/datadir"
)

// openCopy copies the data directory of a stopped node and opens the copy (R1).
func openCopy(ctx context.Context, from, to string) (*datadir.Dir, error) {
	var id datadir.Identity
	text, err := os.ReadFile(filepath.Join(from, "NODE"))
	if err == nil {
		err = json.Unmarshal(text, &id)
	}
	if err != nil {
		return nil, graph.Errorf("", graph.KindInvalid, "%s is not a data directory: %w", from, err)
	}
	if lock, err := os.Open(filepath.Join(from, "LOCK")); err == nil { // a copy may lack it
		defer func() { _ = lock.Close() }()
		if unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB) != nil {
			return nil, graph.Errorf("", graph.KindConflict, "data directory %s is in use", from).
				WithRemedy("stop every node of the cluster first")
		}
	}
	if err := copyTree(ctx, from, to); err != nil {
		return nil, err
	}
	return datadir.Open(nil, to, id.ClusterName)
}

// copyTree follows symbolic links, so that the copy never leads back into the original.
func copyTree(ctx context.Context, from, to string) error {
	entries, err := os.ReadDir(from)
	if err = errors.Join(err, ctx.Err(), os.MkdirAll(to, datadir.DirPerm)); err != nil {
		return err
	}
	for _, e := range entries {
		if !needed(e.Name()) {
			continue
		}
		source, target := filepath.Join(from, e.Name()), filepath.Join(to, e.Name())
		info, err := os.Stat(source)
		switch {
		case err != nil:
		case info.IsDir():
			err = copyTree(ctx, source, target)
		case info.Mode().IsRegular():
			err = copyFile(source, target, e.Type())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func needed(name string) bool {
	switch name {
	case "BALLAST", "LOCK", "lost+found", "incoming":
		return false
	}
	return !strings.HasPrefix(name, "sending-") && !strings.HasPrefix(name, damagedLog)
}

// copyFile links table files where it can: Pebble never changes one.
func copyFile(from, to string, mode fs.FileMode) error {
	if filepath.Ext(from) == ".sst" && mode.IsRegular() && os.Link(from, to) == nil {
		return nil
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}
