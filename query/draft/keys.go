package draft

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// soughtKeys are keys that MERGE looked for.
type soughtKeys struct {
	on   *graph.Keyed
	keys []string
}

// NoteKeys notes that the vertices with some keys are read. The draft must be Keyed.
func (d *Draft) NoteKeys(on *graph.Keyed, keys []string) {
	if d.recording {
		d.notedKeys = append(d.notedKeys, soughtKeys{on, slices.Clone(keys)})
	}
}

// keepKeys enters the noted keys into the read set.
func (d *Draft) keepKeys() {
	for _, n := range d.notedKeys {
		at := slices.IndexFunc(d.sought, func(s soughtKeys) bool { return s.on.Equal(n.on) })
		if at < 0 {
			d.sought = append(d.sought, n)
		} else {
			d.sought[at].keys = append(d.sought[at].keys, n.keys...)
		}
	}
}

func (d *Draft) keySets() (sets []graph.KeySet) {
	for _, s := range d.sought {
		sets = append(sets, graph.NewKeySet(*s.on, s.keys))
	}
	return sets
}

// MuteScans keeps scans from being noted until the result is called. It is for a caller that notes
// something narrower.
func (d *Draft) MuteScans() (restore func()) {
	before := d.muted
	d.muted = true
	return func() { d.muted = before }
}

// Changed lists the vertices that were created, held or set, each time that they were. A scan by
// keys leaves them out.
func (d *Draft) Changed() []graph.VertexID { return d.changed }
