package cluster

import (
	"bytes"
	"strings"
	"testing"
)

func TestGossipKeyReplacement(t *testing.T) {
	oldKey, newKey := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)
	o := gossipOptions("a")
	o.Key, o.Listen = oldKey, "localhost:0"
	g := openGossip(t, o)
	if !strings.HasPrefix(g.Addr(), "127.0.0.1:") {
		t.Errorf("localhost is bound as %s", g.Addr())
	}
	if err := g.SetKeys([][]byte{newKey}); err != nil {
		t.Fatal(err)
	}
	for i, key := range [][]byte{nil, oldKey, newKey} {
		other := gossipOptions(string(rune('b' + i)))
		other.Key = key
		_, err := openGossip(t, other).list.Join([]string{g.Addr()})
		if (err == nil) != bytes.Equal(key, newKey) {
			t.Errorf("joining with key %x: %v", key, err)
		}
	}
	for _, file := range []string{"", "c2hvcnQ=", "!"} {
		if _, err := ParseGossipKeys([]byte(file)); err == nil {
			t.Errorf("the key file %q is accepted", file)
		}
	}
}
