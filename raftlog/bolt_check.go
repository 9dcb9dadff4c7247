package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime/debug"
	"time"

	"go.etcd.io/bbolt"

	"github.com/codegraphdb/codegraph/graph"
)

// checkPages reads every page of a file that is in use, before it is opened for good: bbolt ends
// the process, from goroutines of its own, when it finds a damaged one. It waits so long for the
// lock of the file. A file that is not there is in order.
//
// A file that passes can be opened and read without a panic of bbolt, unless it changes afterwards.
// Pages have no checksums: flipped bits inside of a value pass.
func checkPages(path string, wait time.Duration) (err error) {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: wait})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true)) // a page number may point anywhere
	defer func() {
		if damage := recover(); damage != nil {
			err = graph.Errorf("checkPages", graph.KindCorrupt, "raft-boltdb file %s: %v",
				path, damage)
		}
	}()
	tx, err := db.Begin(false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, tx.Rollback()) }()
	return tx.ForEach(func(name []byte, b *bbolt.Bucket) error {
		var last []byte
		return b.ForEach(func(k, v []byte) error {
			if last != nil && bytes.Compare(last, k) >= 0 {
				return graph.Errorf("checkPages", graph.KindCorrupt,
					"raft-boltdb file %s: keys of %q are out of order", path, name)
			}
			last = k
			if v == nil {
				return fmt.Errorf("raft-boltdb file %s: %q has a bucket in it", path, name)
			}
			return nil
		})
	})
}
