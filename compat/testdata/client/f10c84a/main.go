// Command client uses only the Go API of the first release. It imports one function, reads it
// back and prints its name. Usage: client ADDRESSES NAME.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func main() {
	ctx, name := context.Background(), os.Args[2]
	c, err := codegraph.Dial(ctx, codegraph.Options{Addresses: strings.Split(os.Args[1], ",")})
	check(err)
	im, err := c.OpenImport(ctx, codegraph.OpenOptions{Repo: "client", Revision: name})
	check(err)
	key := "gomod example.test/client `example.test/client`/" + name + "()."
	v := graph.Vertex{ID: graph.IDOf(key), Kind: graph.Function, Key: key, Name: name,
		Repo: im.RepoID(), Path: "a.go", Source: graph.SourceTreeSitter}
	check(im.Put(ctx, &graph.OwnerFacts{Repo: v.Repo, Path: v.Path, Source: v.Source,
		Home: v.ID.Slot(), Vertices: []graph.Vertex{v}}))
	check(im.Seal(ctx))
	_, err = im.Commit(ctx, &ingestv1.Stats{Files: 1})
	check(err)
	res, err := c.QueryAll(ctx, &queryv1.ExecuteRequest{
		Query: "MATCH (f:Function {repo: 'client'}) RETURN f.name"})
	check(err)
	for _, row := range res.Rows {
		fmt.Println(row[0].GetStringValue())
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
