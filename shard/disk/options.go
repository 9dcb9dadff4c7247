package disk

import (
	"log/slog"
	"math"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	bloomBits = 10
	cacheSize = 32 << 20
	// blockSize is that of tables. The engine writes each block with a call of its own: of 4 KiB,
	// its default, these calls are a third of what flushes and compactions cost.
	blockSize = 16 << 10
	// pebbleFormat is pinned: it is raised by a release, not by an upgrade of Pebble.
	pebbleFormat = pebble.FormatTableFormatV6
)

// Options configure a store. All but Shared are needed.
type Options struct {
	Shard        uint64 // for messages
	Comparer     *pebble.Comparer
	Shared       *Shared // nil: a small cache of its own
	FS           vfs.FS
	MemTableSize uint64
	Logger       *slog.Logger
	// OnFatal is called for an error after which nothing can be written; see DK3.
	OnFatal func(error)
	// OnCorrupt is called once for damage met by whomever. It must not wait.
	OnCorrupt func(error)
	// Brief is for a store that is edited and closed again. It starts no compactions, which closing
	// would wait for.
	Brief bool
}

// engine returns the engine's options for a store in dir.
func (o *Options) engine(dir string, disk vfs.FS) *pebble.Options {
	p := &pebble.Options{
		FS: disk, Comparer: o.Comparer, MemTableSize: o.MemTableSize,
		MemTableStopWritesThreshold: 4, CacheSize: cacheSize, DisableWAL: true,
		FormatMajorVersion: pebbleFormat,
		Logger:             logAdapter{o.Logger, o.OnFatal},
		EventListener:      o.listener(dir),
	}
	if o.Shared != nil {
		p.Cache, p.FileCache = o.Shared.cache, o.Shared.files
		p.Experimental.CompactionScheduler = o.Shared.compactions.store()
		o.Shared.compactions.watchStalls(p.EventListener)
	}
	if o.Brief {
		p.DisableAutomaticCompactions, p.DisableTableStats = true, true
		p.L0StopWritesThreshold = math.MaxInt32
	}
	for i := range p.Levels {
		p.Levels[i].FilterPolicy = bloom.FilterPolicy(bloomBits)
		p.Levels[i].FilterType = pebble.TableFilter
		p.Levels[i].BlockSize = blockSize
	}
	return p
}
