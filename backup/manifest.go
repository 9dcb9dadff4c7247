package backup

import (
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// maxLayers bounds a chain of incremental backups.
const maxLayers = 64

// maxAncestors limits what a restore copies into the meta group.
const maxAncestors = 10_000

// Manifest describes one backup.
type Manifest struct {
	ID           string       `json:"id"`
	ClusterID    string       `json:"cluster_id"`
	Scheduled    bool         `json:"scheduled,omitempty"`
	Repositories []Repository `json:"repositories"`
	Catalog      []Block      `json:"catalog"`
	Layers       []Layer      `json:"layers"` // a full layer, then incremental ones
	// RestoredFrom has the clusters that this one descends from, with the time of each restore.
	RestoredFrom map[string]graph.Timestamp `json:"restored_from,omitempty"`

	Digest string `json:"-"` // of the stored manifest
}

// Repository is the revision of a repository that a backup has as current.
type Repository struct {
	Name     string `json:"name"`
	Revision string `json:"revision"`
}

// Layer has the versions that committed after the previous layer's timestamp, up to At.
type Layer struct {
	At      graph.Timestamp                     `json:"at,string"`
	Commits map[graph.Timestamp]graph.Timestamp `json:"commits"` // by import id
	Parts   []Part                              `json:"parts"`   // cover all slots, in order
}

// Part has the versions of a range of slots, in key order.
type Part struct {
	Lo     int     `json:"lo"`
	Hi     int     `json:"hi"`
	Blocks []Block `json:"blocks"`
}

// Block refers to a content-addressed object.
type Block struct {
	Digest string `json:"digest"`
	Size   int64  `json:"size"` // as stored
	Rows   int64  `json:"rows,omitempty"`
}

func (b Block) name() string { return blockDir + "/" + b.Digest }

var (
	idPattern     = regexp.MustCompile(`^\d{8}-\d{6}\.\d{3}-[a-z2-7]{4}$`)
	digestPattern = regexp.MustCompile(`^[0-9a-f]{64}$`)
)

// NewID returns the id of a backup that starts now. Ids sort by time.
func NewID(now time.Time) string {
	return now.UTC().Format("20060102-150405.000-") + strings.ToLower(rand.Text()[:4])
}

// At returns the timestamp of the backup's cut.
func (m *Manifest) At() graph.Timestamp { return m.Layers[len(m.Layers)-1].At }

// Blocks lists every block that the backup needs.
func (m *Manifest) Blocks() []Block {
	out := slices.Clone(m.Catalog)
	for _, l := range m.Layers {
		out = append(out, l.Blocks()...)
	}
	return out
}

// Blocks lists the blocks of all parts.
func (l Layer) Blocks() (out []Block) {
	for _, p := range l.Parts {
		out = append(out, p.Blocks...)
	}
	return out
}

// Sum returns the stored bytes and the rows of blocks.
func Sum(blocks []Block) (bytes, rows int64) {
	for _, b := range blocks {
		bytes, rows = bytes+b.Size, rows+b.Rows
	}
	return bytes, rows
}

// Extensible reports whether the next backup should add a layer to this one. Layers keep superseded
// versions, so a chain ends when they outweigh the full layer. An empty full layer may precede a
// restore, whose rows keep their old timestamps and would be in no later layer.
func (m *Manifest) Extensible() bool {
	_, all := Sum(m.Blocks())
	_, full := Sum(m.Layers[0].Blocks())
	return full > 0 && len(m.Layers) < maxLayers && all <= 2*full
}

func (m *Manifest) validate() error {
	if len(m.Layers) == 0 || len(m.Catalog) == 0 {
		return errors.New("it has no layers or no catalog")
	}
	if len(m.RestoredFrom) > maxAncestors {
		return errors.New("it names too many earlier clusters")
	}
	var since graph.Timestamp
	imports := map[graph.Timestamp]bool{}
	for i, l := range m.Layers {
		next := 0
		for _, p := range l.Parts {
			if p.Lo != next || p.Hi < p.Lo || p.Hi >= graph.Slots {
				return fmt.Errorf("layer %d has a gap or an overlap at slot %d", i, next)
			}
			next = p.Hi + 1
		}
		if next != graph.Slots || l.At <= since {
			return fmt.Errorf("layer %d is incomplete or out of order", i)
		}
		for id, commit := range l.Commits {
			if imports[id] || !id.IsImport() || commit.IsImport() || commit <= max(id, since) ||
				commit > l.At {
				return fmt.Errorf("import %d cannot have committed at %d in layer %d", id, commit, i)
			}
			imports[id] = true
		}
		since = l.At
	}
	for _, b := range m.Blocks() {
		if !digestPattern.MatchString(b.Digest) {
			return fmt.Errorf("%.80q is not the name of a block", b.Digest)
		}
	}
	return nil
}
