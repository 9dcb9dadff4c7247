// Package gateway serves the HTTP API, MCP, push webhooks and the web console. It has no query
// logic: each route calls the public client.
//
//	G1  A request reaches the cluster with its caller's token or with none, so the cluster decides
//	    what it may do. Only a verified webhook uses the gateway's own token, to queue a sync.
//	G2  Every route is in one table, with its access rule, body limit and deadline. The OpenAPI
//	    document is derived from that table and from the protobuf descriptors.
//	G3  A request with a foreign Host or Origin is refused before any route sees it.
//	G4  GET never changes anything.
package gateway
