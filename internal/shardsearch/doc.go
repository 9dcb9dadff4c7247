// Package shardsearch defines the requests that a search coordinator (query/search) sends to the
// index of a shard (shard/index), and their encoding between nodes.
package shardsearch
