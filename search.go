package codegraph

import (
	"context"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// Search ranks symbols by a text, a vector, or similarity to another symbol. On a cluster that is
// too old for it, the error has graph.ReasonNotEnabled.
func (c *Client) Search(ctx context.Context, req *queryv1.SearchRequest) (
	*queryv1.SearchResponse, error) {
	return readFrom(ctx, c, queryv1.NewSearchServiceClient, queryv1.SearchServiceClient.Search, req)
}

// GetSource returns a symbol or file with its stored source text.
func (c *Client) GetSource(ctx context.Context, req *queryv1.GetSourceRequest) (
	*queryv1.GetSourceResponse, error) {
	return readFrom(ctx, c, queryv1.NewSearchServiceClient, queryv1.SearchServiceClient.GetSource, req)
}
