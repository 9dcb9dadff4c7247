package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// maxPins limits the pinned revisions of one repository. Before VersionHistory it limits the pins
// of the whole cluster.
const maxPins = 256

// pinSet holds the pins. Like its maps, it has value semantics.
type pinSet struct {
	byName   sortedMap[string, Pin]
	expiring sortedMap[string, Pin]
	counts   sortedMap[graph.Timestamp, int] // pins per timestamp
	times    func() []graph.Timestamp        // the keys of counts, computed on first use
}

func newPinSet(pins []Pin) pinSet {
	s := pinSet{newSortedMap[string, Pin](strings.Compare), newSortedMap[string, Pin](strings.Compare),
		newSortedMap[graph.Timestamp, int](cmp.Compare), func() []graph.Timestamp { return nil }}
	for _, p := range pins {
		s.put(p)
	}
	return s
}

// put adds a pin or replaces the one with its name.
func (s *pinSet) put(p Pin) {
	s.remove(p.Name)
	s.byName.set(p.Name, p)
	if p.ExpiresMillis != 0 {
		s.expiring.set(p.Name, p)
	}
	s.count(p.At, 1)
}

func (s *pinSet) remove(name string) {
	if p, ok := s.byName.lookup(name); ok {
		s.byName.delete(name)
		s.expiring.delete(name)
		s.count(p.At, -1)
	}
}

func (s *pinSet) count(at graph.Timestamp, change int) {
	if n := s.counts.get(at) + change; n > 0 {
		s.counts.set(at, n)
	} else {
		s.counts.delete(at)
	}
	counts := s.counts
	s.times = sync.OnceValue(func() (times []graph.Timestamp) {
		for at := range counts.from(0) {
			times = append(times, at)
		}
		return slices.Clip(times)
	})
}

func (s *pinSet) has(at graph.Timestamp) bool { return s.counts.get(at) > 0 }

// within reports whether there is a pin in [from, to).
func (s *pinSet) within(from, to graph.Timestamp) bool {
	for at := range s.counts.from(from) {
		return at < to
	}
	return false
}

// expired returns the names of the pins whose time is over.
func (s *pinSet) expired(nowMillis int64) (names []string) {
	for p := range s.expiring.values() {
		if p.ExpiresMillis <= nowMillis {
			names = append(names, p.Name)
		}
	}
	return names
}

// revisionPin is the prefix of the names of a repository's pinned revisions.
func revisionPin(repo graph.RepoID) string { return fmt.Sprintf("%d@", repo) }

// keepNewest releases all but the newest pinned revisions of a repository, and returns how many
// remain.
func (s *pinSet) keepNewest(repo graph.RepoID, most int) int {
	var own []Pin
	prefix := revisionPin(repo)
	for name, p := range s.byName.from(prefix) {
		if !strings.HasPrefix(name, prefix) {
			break
		}
		own = append(own, p)
	}
	if len(own) <= most {
		return len(own)
	}
	coldsort.SortFunc(own, func(a, b Pin) int { return cmp.Compare(a.At, b.At) })
	for gone := own[len(own)-most-1].At; len(own) > 0 && own[0].At <= gone; own = own[1:] {
		s.remove(own[0].Name)
	}
	return len(own)
}

// pinRevision pins the revision that is being committed, as the last of so many of its repository.
func (d *data) pinRevision(im *Import, at graph.Timestamp, c *CommitImport) error {
	name := revisionPin(im.Repo) + im.Revision
	d.pins.remove(name)
	if n := d.pins.keepNewest(im.Repo, int(c.PinLast)-1); n >= maxPins && d.version >= VersionHistory {
		return graph.Errorf(opApply, graph.KindLimit, "repository %q has %d pinned revisions (limit %d)",
			im.RepoName, n, maxPins).WithRemedy("keep a shorter history")
	}
	_, err := (&AddPin{Name: name, At: at, NowMillis: c.NowMillis}).apply(d)
	return err
}
