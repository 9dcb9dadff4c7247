package cluster

import (
	"iter"
	"slices"

	"github.com/RaduBerinde/btreemap"
)

// sortedDegree keeps nodes small, because a change copies one node per level.
const sortedDegree = 8

// sortedMap is an ordered map with value semantics: a change takes logarithmic time and leaves
// every copy of the map as it was.
type sortedMap[K, V any] struct{ tree *btreemap.BTreeMap[K, V] }

func newSortedMap[K, V any](compare func(a, b K) int) sortedMap[K, V] {
	return sortedMap[K, V]{btreemap.New[K, V](sortedDegree, compare)}
}

// fork replaces the tree by a lazy copy. Clone writes to its receiver, which readers share, so it
// is called on a copy of the header.
func (m *sortedMap[K, V]) fork() *btreemap.BTreeMap[K, V] {
	header := *m.tree
	m.tree = header.Clone()
	return m.tree
}

func (m *sortedMap[K, V]) set(key K, value V) { m.fork().ReplaceOrInsert(key, value) }

func (m *sortedMap[K, V]) delete(key K) { m.fork().Delete(key) }

func (m sortedMap[K, V]) len() int { return m.tree.Len() }

func (m sortedMap[K, V]) lookup(key K) (V, bool) {
	_, value, ok := m.tree.Get(key)
	return value, ok
}

// get returns the zero value for a missing key.
func (m sortedMap[K, V]) get(key K) V {
	value, _ := m.lookup(key)
	return value
}

// from iterates over the entries at and after a key.
func (m sortedMap[K, V]) from(key K) iter.Seq2[K, V] {
	return m.tree.Ascend(btreemap.GE(key), btreemap.Max[K]())
}

// values iterates in key order. The map may be changed meanwhile.
func (m sortedMap[K, V]) values() iter.Seq[V] {
	return func(yield func(V) bool) {
		m.tree.AscendFunc(btreemap.Min[K](), btreemap.Max[K](), func(_ K, v V) bool { return yield(v) })
	}
}

// list returns the values in key order.
func (m sortedMap[K, V]) list() []V { return slices.Collect(m.values()) }
