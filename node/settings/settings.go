package settings

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/units"
	"github.com/codegraphdb/codegraph/node/datadir"
)

// Setting is one configuration key: a flag --key, a key of the configuration file and the
// environment variable CODEGRAPH_KEY. The flag wins over the environment, that over the file.
type Setting struct {
	Key     string
	Default string
	Doc     string
	set     func(*Options, string) error
}

// All lists every configuration key of codegraphd.
var All = append([]Setting{
	{"data-dir", "", "data directory of this node; required except in dev mode",
		str(func(o *Options) *string { return &o.DataDir })},
	{"config", "", "YAML configuration file; its keys are the flag names", nil},
	{"cluster-name", "codegraph", "cluster name; nodes with a different name are rejected",
		str(func(o *Options) *string { return &o.ClusterName })},
	{"listen-client", "127.0.0.1:7600", "address of the client port (gRPC)",
		str(func(o *Options) *string { return &o.ListenClient })},
	{"listen-peer", "127.0.0.1:7601", "address of the peer port (gRPC, mutual TLS)",
		str(func(o *Options) *string { return &o.ListenPeer })},
	{"listen-gossip", "127.0.0.1:7602", "address of the gossip port (TCP and UDP)",
		str(func(o *Options) *string { return &o.ListenGossip })},
	{"listen-ops", "127.0.0.1:7603", "address of the ops port (HTTP: health, metrics, pprof)",
		str(func(o *Options) *string { return &o.ListenOps })},
	{"advertise-host", "", "host name or address that other nodes and clients use to reach this node",
		str(func(o *Options) *string { return &o.AdvertiseHost })},
	{"join", "", "comma-separated gossip addresses of nodes to join",
		func(o *Options, v string) error { o.Join = splitList(v); return nil }},
	{"bootstrap-expect", "0",
		"bootstrap a new cluster with exactly this many nodes; 0 joins an existing one",
		func(o *Options, v string) (err error) { o.BootstrapExpect, err = number(v, 9); return }},
	{"shards", strconv.Itoa(DefaultShards),
		"number of shards in a new cluster; must match on all nodes",
		func(o *Options, v string) (err error) { o.Shards, err = number(v, cluster.MaxShards); return }},
	{"max-cluster-version", "0", "highest cluster version that this node advertises, to keep a " +
		"rollback possible; 0 is the newest it supports",
		func(o *Options, v string) (err error) { o.MaxClusterVersion, err = number(v, 1<<16); return }},
	{"locality", "", "where the node runs, e.g. region=eu,zone=a",
		str(func(o *Options) *string { return &o.Locality })},
	{"rebalance-interval", "2s", "how often the meta leader plans replica moves; 0 turns automatic " +
		"placement off; use the same value on all nodes",
		func(o *Options, v string) (err error) {
			o.RebalanceInterval, err = units.ParseDuration(v)
			return err
		}},
	{"raft-log", datadir.SharedLog, "Raft log store: shared (one log for all shards) or boltdb " +
		"(one file per shard); fixed when the data directory is created", setRaftLog},
	{"tls-cert", "", "certificate of this node (PEM)",
		str(func(o *Options) *string { return &o.TLSCert })},
	{"tls-key", "", "private key of this node (PEM)",
		str(func(o *Options) *string { return &o.TLSKey })},
	{"tls-ca", "", "CA certificate of the cluster (PEM)",
		str(func(o *Options) *string { return &o.TLSCA })},
	{"insecure", "false", "allow serving without TLS on any address; for testing only",
		func(o *Options, v string) (err error) { o.Insecure, err = strconv.ParseBool(v); return }},
	{"cache-size", "256MiB", "size of the block cache shared by all shards; excludes memtables",
		func(o *Options, v string) (err error) { o.CacheSize, err = units.ParseSize(v); return }},
	{"memory-limit", "2GiB", "soft memory limit of the process",
		func(o *Options, v string) (err error) { o.MemoryLimit, err = units.ParseSize(v); return }},
	{"topology-size", "0",
		"size of the topology cache used by multi-hop traversals; 0 means a quarter of memory-limit",
		func(o *Options, v string) (err error) { o.TopologySize, err = units.ParseSize(v); return }},
	{"search-cache-size", "0", "memory for the text and vector index; 0 is a quarter of memory-limit",
		func(o *Options, v string) (err error) { o.SearchCacheSize, err = units.ParseSize(v); return }},
	{"embedding-models", "", "comma-separated embedding models that this node may load besides the " +
		"built-in one; if empty, any model when listen-client is a loopback address, else none",
		func(o *Options, v string) error { o.EmbeddingModels = splitList(v); return nil }},
	{"embedding-api-key-file", "", "file with the API key for the endpoints in embedding-models",
		str(func(o *Options) *string { return &o.EmbeddingAPIKeyFile })},
	{"backup-locations", "", "comma-separated URLs at or below which this node may back up and " +
		"restore; if empty, any when listen-client is a loopback address, else none", setBackupLocations},
	{"backup-key-file", "", "file with the key that encrypts backups; the same on all nodes",
		str(func(o *Options) *string { return &o.BackupKeyFile })},
	{"slow-query", "1s", "log queries slower than this, with their plans; 0 disables the log",
		func(o *Options, v string) (err error) { o.SlowQuery, err = units.ParseDuration(v); return }},
	{"workers", "-1", "number of ingest worker processes; -1 means one if cgctl is in the same " +
		"directory as codegraphd", setWorkers},
	{"worker-memory", "2GiB",
		"soft memory limit per ingest worker; the worker exits at about twice this value",
		func(o *Options, v string) (err error) { o.WorkerMemory, err = units.ParseSize(v); return }},
	{"retention", "24h", "how long superseded versions are kept",
		func(o *Options, v string) (err error) { o.Retention, err = units.ParseDuration(v); return }},
	{"scrub-every", "24h", "interval between checksum scrubs of each replica",
		func(o *Options, v string) (err error) { o.ScrubEvery, err = units.ParseDuration(v); return }},
	{"scrub-rate", "16MiB", "maximum bytes per second read by a scrub",
		func(o *Options, v string) (err error) { o.ScrubRate, err = units.ParseSize(v); return }},
	{"trace-endpoint", "", "URL of an OTLP/HTTP collector, such as http://collector:4318; empty " +
		"turns tracing off", setTraceEndpoint},
	{"trace-sample-ratio", "0.01", "fraction of requests to trace, unless the caller's traceparent " +
		"header decides", setTraceSampleRatio},
	{"log-level", "info", "log level: debug, info, warn or error",
		str(func(o *Options) *string { return &o.LogLevel })},
}, slices.Concat(securitySettings, HTTPSettings)...)

func str(field func(*Options) *string) func(*Options, string) error {
	return func(o *Options, v string) error { *field(o) = v; return nil }
}

func setRaftLog(o *Options, v string) error {
	if v != datadir.SharedLog && v != datadir.BoltLog {
		return fmt.Errorf("%q is neither %s nor %s", v, datadir.SharedLog, datadir.BoltLog)
	}
	o.RaftLog = v
	return nil
}

func setWorkers(o *Options, v string) (err error) {
	if o.Workers = -1; v != "-1" {
		o.Workers, err = number(v, 64)
	}
	return err
}

func splitList(v string) []string {
	var out []string
	for _, s := range strings.Split(v, ",") {
		if s = strings.TrimSpace(s); s != "" {
			out = append(out, s)
		}
	}
	return out
}

func number(v string, most int) (int, error) {
	n, err := strconv.Atoi(v)
	if err != nil || n < 0 || n > most {
		return 0, fmt.Errorf("%q is not a number from 0 to %d", v, most)
	}
	return n, nil
}

// Load makes Options from the flags given, the environment and the configuration file that
// either of them names.
func Load(flags map[string]string, getenv func(string) string) (Options, error) {
	const op = "settings.Load"
	given := map[string]string{}
	file := flags["config"]
	if file == "" {
		file = getenv(envName("config"))
	}
	if file != "" {
		if err := readConfig(file, given); err != nil {
			return Options{}, err
		}
	}
	var o Options
	for _, s := range All {
		if s.set == nil {
			continue
		}
		value, from := s.Default, "default"
		if v, ok := given[s.Key]; ok {
			value, from = v, file
		}
		if v := getenv(envName(s.Key)); v != "" {
			value, from = v, envName(s.Key)
		}
		if v, ok := flags[s.Key]; ok {
			value, from = v, "--"+s.Key
		}
		if err := s.set(&o, value); err != nil {
			return o, graph.Errorf(op, graph.KindInvalid, "%s (from %s): %w", s.Key, from, err)
		}
	}
	return o, nil
}

func envName(key string) string {
	return "CODEGRAPH_" + strings.ToUpper(strings.ReplaceAll(key, "-", "_"))
}

func readConfig(path string, into map[string]string) error {
	const op = "settings.Load"
	f, err := os.Open(path)
	if err != nil {
		return graph.Errorf(op, graph.KindInvalid, "configuration file: %w", err)
	}
	defer f.Close()
	var doc map[string]any
	if err := yaml.NewDecoder(f).Decode(&doc); err != nil && err != io.EOF {
		return graph.Errorf(op, graph.KindInvalid, "configuration file %s: %w", path, err)
	}
	known := map[string]bool{}
	for _, s := range All {
		known[s.Key] = s.set != nil
	}
	for key, v := range doc {
		if !known[key] {
			return graph.Errorf(op, graph.KindInvalid, "configuration file %s: unknown key %q",
				path, key).WithRemedy("`codegraphd start --help` lists the keys")
		}
		if list, ok := v.([]any); ok {
			parts := make([]string, len(list))
			for i, p := range list {
				parts[i] = fmt.Sprint(p)
			}
			v = strings.Join(parts, ",")
		}
		into[key] = fmt.Sprint(v)
	}
	return nil
}

func setBackupLocations(o *Options, v string) error {
	o.BackupLocations = nil
	for _, url := range splitList(v) {
		l, err := store.ParseLocation(url)
		if err != nil {
			return err
		}
		o.BackupLocations = append(o.BackupLocations, l)
	}
	return nil
}
