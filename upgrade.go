package codegraph

import (
	"context"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// ClusterVersion returns the cluster version and the version that each member supports.
func (c *Client) ClusterVersion(ctx context.Context) (*adminv1.GetClusterVersionResponse, error) {
	return ask(ctx, c, adminv1.NewUpgradeServiceClient, adminv1.UpgradeServiceClient.GetClusterVersion,
		&adminv1.GetClusterVersionRequest{})
}

// FinalizeUpgrade raises the cluster version, which enables new features and rules out a rollback.
// It is refused while a member is older or does not respond. Repeating it is harmless.
func (c *Client) FinalizeUpgrade(ctx context.Context) (*adminv1.FinalizeUpgradeResponse, error) {
	return ask(ctx, c, adminv1.NewUpgradeServiceClient, adminv1.UpgradeServiceClient.FinalizeUpgrade,
		&adminv1.FinalizeUpgradeRequest{})
}
