package disk

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/graph"
)

// Create makes an empty store in dir.
func Create(dir string, o *Options) (*pebble.DB, error) {
	db, err := o.open(dir, true)
	if err != nil {
		return nil, graph.Errorf("shard.Open", graph.KindOther, "shard %d: store %s: %w", o.Shard,
			dir, err)
	}
	return db, nil
}

// Open opens the store in dir, which must be there and intact as far as DK2 tells.
func Open(dir string, o *Options) (*pebble.DB, error) {
	if err := Verify(dir, o); err != nil {
		return nil, err
	}
	db, err := o.open(dir, false)
	if err != nil {
		return nil, o.opened(dir, err)
	}
	return db, nil
}

// Verify checks what lies beside the tables of the store in dir. The store may be in use.
func Verify(dir string, o *Options) error {
	w := &witness{FS: o.FS, dir: dir}
	if file, err := w.verify(); err != nil {
		if Damaged(err) {
			return o.fileError("Open", dir, file, err)
		}
		return o.opened(dir, err)
	}
	return nil
}

func (o *Options) open(dir string, fresh bool) (db *pebble.DB, err error) {
	defer func() {
		if r := recover(); r != nil {
			db, err = nil, fmt.Errorf("the storage engine failed: %v", r)
		}
	}()
	p := o.engine(dir, &witness{FS: o.FS, dir: dir, log: o.Logger})
	p.ErrorIfNotExists = !fresh
	return pebble.Open(dir, p)
}

// Durable returns the number in the first 8 bytes of a value as it would be after a crash now, 0 if
// there is none.
func Durable(db *pebble.DB, key []byte) (uint64, error) {
	it, err := db.NewIter(&pebble.IterOptions{OnlyReadGuaranteedDurable: true})
	if err != nil {
		return 0, err
	}
	n := uint64(0)
	if it.SeekPrefixGE(key) {
		var v []byte
		if v, err = it.ValueAndErr(); err == nil && len(v) >= 8 {
			n = binary.BigEndian.Uint64(v)
		}
	}
	return n, errors.Join(err, it.Close())
}
