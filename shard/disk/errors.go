package disk

import (
	"errors"
	"io/fs"
	"path"
	"strings"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/graph"
)

// Remedy is what helps a damaged replica.
const Remedy = "replace the replica: cgctl shard replica replace"

// Damaged tells whether an error of the engine, or one of this package, says that stored bytes are
// not what was written.
func Damaged(err error) bool {
	return err != nil && (pebble.IsCorruptionError(err) || graph.IsKind(err, graph.KindCorrupt) ||
		errors.Is(err, syscall.EIO))
}

// Error makes the error about damage in the store at dir; it names the file if err does.
func (o *Options) Error(op, dir string, err error) error {
	file := ""
	if info := pebble.ExtractDataCorruptionInfo(err); info != nil {
		file = path.Base(info.Path)
	}
	return o.fileError(op, dir, file, err)
}

func (o *Options) fileError(op, dir, file string, err error) error {
	var own *graph.Error
	if errors.As(err, &own) && own.Kind == graph.KindCorrupt && own.Remedy == Remedy {
		return err
	}
	if file != "" {
		file = " file " + file + ":"
	}
	return graph.Errorf("shard."+op, graph.KindCorrupt, "shard %d: store %s:%s %w", o.Shard, dir, file,
		plain{err}).WithRemedy(Remedy)
}

// plain is an error of the engine without its stack and hints.
type plain struct{ error }

// Unwrap returns the whole error.
func (p plain) Unwrap() error { return p.error }

// opened says what an error of opening an existing store means: what the operating system
// refuses passes; anything else is damage.
func (o *Options) opened(dir string, err error) error {
	// The engine has no error value for this. The marker that it reads has no checksum, but a
	// damaged name is not likely to be a valid higher number.
	if strings.Contains(err.Error(), "written in unknown format major version") ||
		!Damaged(err) && strings.Contains(err.Error(), "comparer name from file") {
		return graph.Errorf("shard.Open", graph.KindUnsupported, "shard %d: store %s: %w", o.Shard, dir,
			plain{err}).WithRemedy("run the version that wrote it, or a newer one")
	}
	var errno syscall.Errno
	if !Damaged(err) && errors.As(err, &errno) && errno != syscall.ENOENT {
		return graph.Errorf("shard.Open", graph.KindOther, "shard %d: store %s: %w", o.Shard, dir, err)
	}
	if errors.Is(err, fs.ErrPermission) {
		return graph.Errorf("shard.Open", graph.KindOther, "shard %d: store %s: %w", o.Shard, dir, err)
	}
	return o.Error("Open", dir, err)
}

// listener sends what the engine meets in the background where it belongs.
func (o *Options) listener(dir string) *pebble.EventListener {
	var once sync.Once
	damage := func(err error) {
		once.Do(func() {
			err := o.Error("Read", dir, err)
			o.Logger.Error("store is damaged", "err", err)
			o.OnCorrupt(err)
		})
	}
	return &pebble.EventListener{
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			damage(o.fileError("Read", dir, path.Base(info.Path), info.Details))
		},
		BackgroundError: func(err error) {
			if Damaged(err) {
				damage(err)
				return
			}
			o.Logger.Error("store failed in the background", "err", err)
			o.OnFatal(graph.Errorf("shard.background", graph.KindOther, "shard %d: %w", o.Shard, err))
		},
	}
}
