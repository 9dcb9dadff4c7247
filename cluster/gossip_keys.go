package cluster

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// ParseGossipKeys decodes a file of base64-encoded keys, one per line.
func ParseGossipKeys(file []byte) (keys [][]byte, err error) {
	for i, line := range strings.Fields(string(file)) {
		key, err := base64.StdEncoding.DecodeString(line)
		if err != nil || len(key) != gossipKeyBytes {
			return nil, fmt.Errorf("key %d is not %d bytes in base64", i+1, gossipKeyBytes)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, errors.New("the file has no key")
	}
	return keys, nil
}

// SetKeys replaces the keys of gossip that was opened with one. The first encrypts; all decrypt.
func (g *Gossip) SetKeys(keys [][]byte) error {
	if g.keyring == nil || len(keys) == 0 {
		return graph.Errorf(opGossip, graph.KindInvalid, "turning encryption on or off needs a restart")
	}
	g.life.Lock()
	defer g.life.Unlock()
	var err error
	for _, key := range keys {
		err = errors.Join(err, g.keyring.AddKey(key))
	}
	err = errors.Join(err, g.keyring.UseKey(keys[0]))
	// Last first: removing any other key shifts the slice that receivers are reading.
	for _, old := range slices.Backward(slices.Clone(g.keyring.GetKeys())) {
		if !slices.ContainsFunc(keys, func(key []byte) bool { return bytes.Equal(key, old) }) {
			err = errors.Join(err, g.keyring.RemoveKey(old))
		}
	}
	return err
}

// bindAddress resolves a host name, for which memberlist would bind every interface.
func bindAddress(host string) (string, error) {
	if host == "localhost" {
		return "127.0.0.1", nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	ips, err := net.DefaultResolver.LookupIP(ctx, "ip", host)
	if err != nil {
		return "", graph.Errorf(opGossip, graph.KindInvalid, "listen-gossip: %w", err)
	}
	v4 := slices.IndexFunc(ips, func(ip net.IP) bool { return ip.To4() != nil })
	return ips[max(0, v4)].String(), nil
}
