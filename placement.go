package codegraph

import (
	"context"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// Placement returns the rebalancing policy, the remaining steps and the cluster's problems.
func (c *Client) Placement(ctx context.Context) (*adminv1.Placement, error) {
	resp, err := ask(ctx, c, adminv1.NewPlacementServiceClient,
		adminv1.PlacementServiceClient.GetPlacement, &adminv1.GetPlacementRequest{})
	return resp.GetPlacement(), err
}

// UpdatePlacement changes the policy or starts a move, and returns the resulting plan. It does not
// wait for the plan to run. Repeating it is harmless.
func (c *Client) UpdatePlacement(ctx context.Context, req *adminv1.UpdatePlacementRequest) (
	*adminv1.Placement, error) {
	resp, err := ask(ctx, c, adminv1.NewPlacementServiceClient,
		adminv1.PlacementServiceClient.UpdatePlacement, req)
	return resp.GetPlacement(), err
}
