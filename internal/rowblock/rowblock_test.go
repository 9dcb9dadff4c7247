package rowblock

import (
	"bytes"
	"slices"
	"testing"
)

// FuzzEach checks that accepted rows ascend and survive a round trip.
func FuzzEach(f *testing.F) {
	for _, keys := range [][]string{{"a", "ab", "b"}, {"b", "a"}, {"a", "a"}, {""}} {
		var b Builder
		for _, key := range keys {
			b.Add([]byte(key), []byte("value"))
		}
		f.Add(b.Bytes())
		f.Add(b.Bytes()[:len(b.Bytes())-1])
	}
	f.Fuzz(func(t *testing.T, block []byte) {
		var b Builder
		var want, got []string
		_ = Each(block, func(key, value []byte) error {
			if bytes.Compare(key, b.last) <= 0 {
				t.Fatalf("%q follows %q", key, b.last)
			}
			b.Add(key, value)
			want = append(want, string(key), string(value))
			return nil
		})
		err := Each(b.Bytes(), func(key, value []byte) error {
			got = append(got, string(key), string(value))
			return nil
		})
		if err != nil || !slices.Equal(got, want) {
			t.Fatalf("got %q, %v; want %q", got, err, want)
		}
	})
}
