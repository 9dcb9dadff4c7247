package node

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"

	collectorv1 "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	tracev1 "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

// collector receives OTLP over HTTP.
type collector struct {
	mu    sync.Mutex
	spans map[string]*tracev1.Span // by span id
	nodes map[string]string        // by span id
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var req collectorv1.ExportTraceServiceRequest
	body, err := io.ReadAll(r.Body)
	if err != nil || r.URL.Path != "/v1/traces" || proto.Unmarshal(body, &req) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, batch := range req.GetResourceSpans() {
		node := ""
		for _, a := range batch.GetResource().GetAttributes() {
			if a.GetKey() == "service.instance.id" {
				node = a.GetValue().GetStringValue()
			}
		}
		for _, scope := range batch.GetScopeSpans() {
			for _, s := range scope.GetSpans() {
				c.spans[string(s.GetSpanId())], c.nodes[string(s.GetSpanId())] = s, node
			}
		}
	}
}

// crossing fails unless a read on another node descends from an Execute span that matches.
func (c *collector) crossing(gateway string, match func(*tracev1.Span) bool) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, s := range c.spans {
		call := c.spans[string(s.GetParentSpanId())]
		root := c.spans[string(call.GetParentSpanId())]
		read := strings.HasSuffix(s.GetName(), "/Read") || strings.HasSuffix(s.GetName(), "/RunFragment")
		if read && c.nodes[id] != gateway && c.nodes[string(root.GetSpanId())] == gateway &&
			strings.HasSuffix(root.GetName(), "/Execute") && match(root) {
			return nil
		}
	}
	return fmt.Errorf("none among %d spans", len(c.spans))
}

func TestTracesFollowAQueryAcrossNodes(t *testing.T) {
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "50")
	c := &collector{spans: map[string]*tracev1.Span{}, nodes: map[string]string{}}
	server := httptest.NewServer(c)
	t.Cleanup(server.Close)
	endpoint, _ := url.Parse(server.URL)
	traced := func(o *Options) { o.TraceEndpoint, o.TraceSampleRatio = endpoint, 1 }
	holder := single(t, traced)
	o := testOptions(t, "gateway") // it gets no replicas, so every read crosses
	traced(&o)
	o.BootstrapExpect, o.Join = 0, gossipAddrs(holder)
	gateway := launch(t, o)
	ready(t, gateway)

	const traceID = "0af7651916cd43dd8448eb211c80319c"
	req := &queryv1.ExecuteRequest{Query: "MATCH (n) WHERE n.name = 'secret' RETURN n"}
	stream, err := gateway.query().Execute(metadata.AppendToOutgoingContext(call(t), "traceparent",
		"00-"+traceID+"-b7ad6b7169203331-01"), req)
	for err == nil {
		_, err = stream.Recv()
	}
	if !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	eventually.Nil(t, "the caller's trace continues", func() error {
		return c.crossing(gateway.id(), func(root *tracev1.Span) bool {
			return hex.EncodeToString(root.GetTraceId()) == traceID
		})
	})

	talk, err := queryv1.NewConversationServiceClient(gateway.conn).Converse(call(t))
	if err == nil {
		err = talk.Send(&queryv1.ConverseRequest{Request: &queryv1.ConverseRequest_Execute{Execute: req}})
	}
	if err != nil {
		t.Fatal(err)
	}
	eventually.Nil(t, "a request on an open Converse stream has a trace", func() error {
		return c.crossing(gateway.id(), func(root *tracev1.Span) bool {
			return len(root.GetParentSpanId()) == 0
		})
	})

	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.spans {
		background := strings.Contains(s.GetName(), ".peer.") && len(s.GetParentSpanId()) == 0
		if background || strings.Contains(s.String(), "secret") {
			t.Errorf("unexpected span: %v", s)
		}
	}
}
