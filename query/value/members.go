package value

// Members computes IN. A long list that is asked again gets a hash set, so that testing every row
// against it takes linear time.
type Members struct {
	lists map[memberKey]*memberSet
}

// memberKey identifies a list. It keeps the list alive, and lists are never changed (V3).
type memberKey struct {
	first *any
	size  int
}

type memberSet struct {
	keys    map[string]bool // nil until the list is asked again
	hasNull bool
}

// In is v IN list.
func (m *Members) In(v, list any) (any, error) {
	const long, mostLists = 32, 4
	items, _ := list.([]any)
	if k := KindOf(v); len(items) < long || k != KindVertex && k != KindString && k != KindNumber {
		return In(v, list)
	}
	key := memberKey{&items[0], len(items)}
	set := m.lists[key]
	if set == nil {
		if m.lists == nil || len(m.lists) == mostLists {
			m.lists = map[memberKey]*memberSet{}
		}
		m.lists[key] = &memberSet{}
		return In(v, list)
	}
	if set.keys == nil {
		set.keys = make(map[string]bool, len(items))
		for _, x := range items {
			set.keys[Key(x)], set.hasNull = true, set.hasNull || x == nil
		}
	}
	if found := set.keys[Key(v)]; found || !set.hasNull {
		return found, nil
	}
	return nil, nil
}
