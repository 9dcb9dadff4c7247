package backups

import (
	"context"
	"log/slog"
	"slices"
	"sync"

	"google.golang.org/grpc"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/shard"
)

// Deps is what the service uses of its node.
type Deps struct {
	Views  *views.Chooser
	Logger *slog.Logger

	KeyFile     string
	Locations   []store.Location // that this node may use
	AnyLocation bool

	// Term returns the term in which this node leads the meta group, or zero.
	Term func() uint64
	// Sync waits until the meta state has everything that was acknowledged before the call.
	Sync    func(context.Context) error
	Propose func(context.Context, cluster.Command) ([]byte, error)
	Alive   func(node string) bool
	Dial    func(node string) (*grpc.ClientConn, error)
	// OpenView opens this node's replica of a shard once it can serve the view.
	OpenView   func(ctx context.Context, id uint64, view *peerv1.View) (*shard.View, error)
	WriteShard func(context.Context, *peerv1.WriteShardRequest) (index uint64, err error)
}

// Service is a node's part in backups and restores.
type Service struct {
	adminv1.UnimplementedBackupServiceServer
	adminv1.UnimplementedBackupPinServiceServer
	peerv1.UnimplementedUploadServiceServer
	Deps

	uploading chan struct{} // admits one shard at a time
	pinning   sync.Mutex    // keeps a sweep from releasing a pin that a backup has just moved
}

// New returns the service. It fails if the key file is unusable.
func New(d Deps) (*Service, error) {
	_, err := backup.LoadKey(d.KeyFile)
	return &Service{Deps: d, uploading: make(chan struct{}, 1)}, err
}

func (s *Service) state() *cluster.Snapshot { return s.Views.State.Snapshot() }

// open returns the archive at a URL that this node may use, and the canonical URL.
func (s *Service) open(url string) (*backup.Archive, string, error) {
	l, err := store.ParseLocation(url)
	if err != nil {
		return nil, "", err
	}
	allows := func(allowed store.Location) bool { return allowed.Contains(l) }
	if !s.AnyLocation && !slices.ContainsFunc(s.Locations, allows) {
		return nil, "", graph.Errorf("", graph.KindForbidden, "backup location %s is not allowed", l).
			WithRemedy("add it to --backup-locations on every node")
	}
	archive, err := backup.Open(l, s.KeyFile)
	return archive, l.String(), err
}

// propose applies a meta command.
func (s *Service) propose(ctx context.Context, c cluster.Command) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	_, err := s.Propose(ctx, c)
	return err
}
