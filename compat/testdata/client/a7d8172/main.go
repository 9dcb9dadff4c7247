// Command client uses only the Go API of the second release, and the token in CGCTL_TOKEN.
//
//	client ADDRESSES NAME   imports one function, reads it back and prints its name
//	client ADDRESSES        prints the responses to several reads as JSON
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func main() {
	ctx := context.Background()
	c, err := codegraph.Dial(ctx, codegraph.Options{Addresses: strings.Split(os.Args[1], ","),
		AuthToken: os.Getenv("CGCTL_TOKEN")})
	check(err)
	if len(os.Args) > 2 {
		write(ctx, c, os.Args[2])
	} else {
		read(ctx, c)
	}
}

func write(ctx context.Context, c *codegraph.Client, name string) {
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

func read(ctx context.Context, c *codegraph.Client) {
	var out []json.RawMessage
	add := func(m proto.Message, err error) {
		check(err)
		text, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(m)
		check(err)
		out = append(out, text)
	}
	ref := &queryv1.SymbolRef{Symbol: "Store.Put", Repo: "lib"}
	add(c.WhoAmI(ctx))
	add(c.GetSymbol(ctx, &queryv1.GetSymbolRequest{Ref: ref}))
	add(c.GetSource(ctx, &queryv1.GetSourceRequest{Ref: ref}))
	add(c.Callers(ctx, &queryv1.CallersRequest{Ref: ref}))
	add(c.Search(ctx, &queryv1.SearchRequest{Text: "save a value under a key"}))
	for range 2 { // the second query goes over a reusable stream
		res, err := c.QueryAll(ctx, &queryv1.ExecuteRequest{
			Query: "MATCH p = (a)-[e:CALLS]->(b {name: 'Put'}) RETURN a, e, p ORDER BY a.key"})
		check(err)
		for _, row := range res.Rows {
			for _, value := range row {
				add(value, nil)
			}
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(out))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
