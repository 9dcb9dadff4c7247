package graph

import (
	"crypto/sha256"
	"math"
	"slices"
	"sort"
	"strings"
)

// hashLen is the length of the hash of one value in a key.
const hashLen = 8

// HashKey returns the key of some property values: their hashes, one after the other. Values that
// Cypher calls equal have one hash. Different values may too, so a key only finds candidates.
// Hashes are stored.
func HashKey(values ...any) string {
	var key []byte
	for _, v := range values {
		var e encoder
		e.value(canonical(v))
		sum := sha256.Sum256(e.B)
		key = append(key, sum[:hashLen]...)
	}
	return string(key)
}

func canonical(v any) any {
	const second, day = 1_000_000_000, 86_400
	switch v := v.(type) {
	case float64:
		if v == math.Trunc(v) && v >= math.MinInt64 && v < math.MaxInt64 {
			return int64(v)
		}
	case Instant:
		return Instant{Day: v.Day*day + v.Nano/second - v.Offset, Nano: v.Nano % second}
	case []any:
		out := make([]any, len(v))
		for i := range v {
			out[i] = canonical(v[i])
		}
		return out
	}
	return v
}

// Keyed names a label and the properties by which its vertices are found.
type Keyed struct {
	Label      string   // empty: any vertex that Cypher created
	Properties []string // sorted, each once
}

// Equal reports whether both name the same label and properties.
func (k *Keyed) Equal(o *Keyed) bool {
	return k.Label == o.Label && slices.Equal(k.Properties, o.Properties)
}

// Values returns the values that Cypher gave a vertex for the properties; nil if it lacks one of
// them or the label.
func (k *Keyed) Values(v *Vertex) []any {
	if k.Label != "" && !slices.Contains(v.Labels, k.Label) {
		return nil
	}
	values := make([]any, len(k.Properties))
	for i, name := range k.Properties {
		if values[i] = v.Properties[name]; values[i] == nil {
			return nil
		}
	}
	return values
}

// KeyOf returns the key of a vertex, if it has one. The key is empty if it depends on properties
// that ingest gives: imports change those without a transaction, so it may be any.
func (k *Keyed) KeyOf(v *Vertex) (key string, ok bool) {
	if values := k.Values(v); values != nil {
		return HashKey(values...), true
	}
	if IsMade(v.Key) || !slices.Contains(v.Labels, k.Label) {
		return "", false
	}
	for _, name := range k.Properties {
		ingested := func(p PropertyInfo) bool { return p.Name == name }
		if v.Properties[name] == nil && !slices.ContainsFunc(VertexProperties, ingested) {
			return "", false
		}
	}
	return "", true
}

// KeySet is a set of keys. As a scan it finds the vertices that have one of them. In a transaction
// it demands that no other transaction has written such a vertex since it began.
type KeySet struct {
	Keyed
	// Claim says that the transaction has checked that it leaves at most one vertex with each key.
	Claim bool
	keys  string // sorted and concatenated
}

// NewKeySet returns the set of some results of HashKey.
func NewKeySet(on Keyed, keys []string) KeySet {
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	return KeySet{Keyed: on, keys: strings.Join(keys, "")}
}

func (s *KeySet) len() int { return len(s.keys) / (hashLen * len(s.Properties)) }

func (s *KeySet) at(i int) string {
	width := hashLen * len(s.Properties)
	return s.keys[i*width : (i+1)*width]
}

// Empty reports whether the set has no keys.
func (s *KeySet) Empty() bool { return s.keys == "" }

// Has reports whether a key is in the set.
func (s *KeySet) Has(key string) bool {
	_, found := sort.Find(s.len(), func(i int) int { return strings.Compare(key, s.at(i)) })
	return found
}

// Finds reports whether a vertex may have one of the keys.
func (s *KeySet) Finds(v *Vertex) bool {
	key, ok := s.KeyOf(v)
	return ok && (key == "" || s.Has(key))
}

// Entries returns, sorted, the values under which an index on some of the set's properties has all
// that the set finds.
func (s *KeySet) Entries(index *IndexDef) []string {
	out := []string{index.Entry("")}
	for i := range s.len() {
		var part []byte
		for _, name := range index.Properties {
			at := slices.Index(s.Properties, name) * hashLen
			part = append(part, s.at(i)[at:at+hashLen]...)
		}
		out = append(out, index.Entry(string(part)))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Scan returns the scan for the vertices that the set finds.
func (s *KeySet) Scan() *ScanSpec {
	return &ScanSpec{Index: IndexKeys, Value: string(EncodeKeySets([]KeySet{*s}))}
}

// Holders is Scan for IndexHolders.
func (s *KeySet) Holders() *ScanSpec {
	spec := s.Scan()
	spec.Index = IndexHolders
	return spec
}

// EncodeKeySets returns the stored form of key sets.
//
//	n (label, n property*, claim1, keys)*
func EncodeKeySets(sets []KeySet) []byte {
	var e encoder
	e.Uint(uint64(len(sets)))
	for i := range sets {
		e.String(sets[i].Label)
		e.strings(sets[i].Properties)
		e.Bool(sets[i].Claim)
		e.String(sets[i].keys)
	}
	return e.B
}

// DecodeKeySets decodes what EncodeKeySets wrote.
func DecodeKeySets(b []byte) ([]KeySet, error) {
	d := from(b)
	sets := d.keySets()
	return sets, d.done("graph.DecodeKeySets", "set of keys")
}

func (d *decoder) keySets() (sets []KeySet) {
	for range d.Count(4) {
		s := KeySet{Keyed: Keyed{d.text(), d.strings()}, Claim: d.strictBool(), keys: d.String()}
		if len(s.Properties) == 0 || len(s.keys)%(hashLen*len(s.Properties)) != 0 {
			d.Fail()
			return nil
		}
		sets = append(sets, s)
	}
	return sets
}
