package settings

import (
	"cmp"
	"log/slog"
	"net"
	"time"

	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/host"
)

// Options configure a node. All says what each means and its default.
type Options struct {
	DataDir       string
	ClusterName   string
	ListenClient  string
	ListenPeer    string
	ListenGossip  string
	ListenOps     string
	AdvertiseHost string
	Join          []string
	Founding
	Place
	Upkeep
	Certificates
	Security
	Labour
	Search
	Tracing
	HTTP
	CacheSize    int64
	MemoryLimit  int64
	TopologySize int64 // zero: a quarter of MemoryLimit
	Retention    time.Duration
	LogLevel     string

	BackupLocations []store.Location
	BackupKeyFile   string

	RebalanceInterval time.Duration // zero: this node starts no moves
	MaxClusterVersion int           // zero: the newest that this program supports

	Version string       // of the program, for status
	Logger  *slog.Logger // required
}

// Founding is what a node brings to the founding of a cluster.
type Founding struct {
	BootstrapExpect int // members; 0 joins a cluster
	Shards          int // 0 for the default
}

// DefaultShards is how many shards a new cluster has unless it is told otherwise.
const DefaultShards = 16

// Certificates are the files of a node's TLS, or that it does without.
type Certificates struct {
	TLSCert  string
	TLSKey   string
	TLSCA    string
	Insecure bool // serve any address without them
}

// Upkeep is how a node looks after the bytes of its replicas.
type Upkeep struct {
	ScrubEvery time.Duration // zero: the default
	ScrubRate  int64         // bytes a second; zero: the default
	SlowQuery  time.Duration // one that takes longer is logged; zero: none is
}

// Labour is what a node runs beside itself: processes that take repositories in for the cluster.
type Labour struct {
	Workers      int    // -1: one, if the program for it lies beside this one
	WorkerMemory int64  // of each
	WorkerToken  string // their credentials on a node without certificates
}

// Search configures the search index and the embedding models.
type Search struct {
	SearchCacheSize     int64 // zero: a quarter of MemoryLimit
	EmbeddingModels     []string
	EmbeddingAPIKeyFile string
}

// LocalClientsOnly reports whether the client port is bound to loopback.
func (o *Options) LocalClientsOnly() bool { return Loopback(o.ListenClient) }

// Place is where a node lives.
type Place struct {
	Locality string
	RaftLog  string    // how its shards' logs are kept; empty: shared
	Host     host.Host // the machine; the zero value is the real one
}

// Secure tells whether certificates are given.
func (c *Certificates) Secure() bool { return c.TLSCert != "" }

// Validate says which relation between options is broken.
func (o *Options) Validate() error {
	const op = "settings.Options"
	if o.DataDir == "" {
		return graph.Errorf(op, graph.KindInvalid, "data-dir is not set").
			WithRemedy("set --data-dir, or try `codegraphd dev`")
	}
	if err := cmp.Or(o.validateOIDC(), o.ValidateHTTP()); err != nil {
		return err
	}
	given := 0
	for _, f := range []string{o.TLSCert, o.TLSKey, o.TLSCA} {
		if f != "" {
			given++
		}
	}
	if given != 0 && given != 3 {
		return graph.Errorf(op, graph.KindInvalid,
			"tls-cert, tls-key and tls-ca must be set together; got %d of them", given)
	}
	if o.Secure() && o.Insecure {
		return graph.Errorf(op, graph.KindInvalid, "insecure and tls-cert are mutually exclusive")
	}
	listen := map[string]string{"listen-client": o.ListenClient, "listen-peer": o.ListenPeer,
		"listen-gossip": o.ListenGossip, "listen-ops": o.ListenOps}
	for _, key := range []string{"listen-client", "listen-peer", "listen-gossip", "listen-ops"} {
		host, _, err := net.SplitHostPort(listen[key])
		if err != nil {
			return graph.Errorf(op, graph.KindInvalid, "%s: %w", key, err)
		}
		if everyAddress(host) && o.AdvertiseHost == "" && (o.Secure() || o.Insecure) {
			return graph.Errorf(op, graph.KindInvalid,
				"%s %s is a wildcard address, which other nodes cannot dial", key, listen[key]).
				WithRemedy("set --advertise-host to a name or address of this machine")
		}
		if !o.Secure() && !o.Insecure && !loopback(host) {
			return graph.Errorf(op, graph.KindInvalid,
				"%s %s is not a loopback address and there are no certificates", key, listen[key]).
				WithRemedy("set --tls-cert, --tls-key and --tls-ca, or --insecure for testing")
		}
	}
	return nil
}

func loopback(host string) bool {
	if host == "localhost" {
		return true
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}

// everyAddress tells whether a listener on host takes calls on every address of the machine.
func everyAddress(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || ip != nil && ip.IsUnspecified()
}
