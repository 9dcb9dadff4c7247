package queries

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/grpc"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/query"
)

// written keeps the messages of an answer.
type written struct {
	grpc.ServerStream
	messages []*queryv1.ExecuteResponse
}

func (w *written) Send(m *queryv1.ExecuteResponse) error {
	w.messages = append(w.messages, m)
	return nil
}

// String tells what the messages have: header, rows, token, trailer.
func (w *written) String() string {
	var out []string
	for _, m := range w.messages {
		s := ""
		if m.GetHeader() != nil {
			s += "h"
		}
		for _, c := range m.GetRows().GetColumns() {
			for _, n := range c.GetInts() {
				s += fmt.Sprint(n)
			}
		}
		if len(m.GetRows().GetResumeToken()) > 0 {
			s += "+"
		}
		if m.GetTrailer() != nil {
			s += "."
		}
		out = append(out, s)
	}
	return strings.Join(out, " ")
}

// yield sends batches of numbers as an answer, behind a token.
func yield(t *testing.T, behind []byte, batches ...[]int64) *written {
	t.Helper()
	w := &written{}
	r := &rowSink{stream: w, request: &queryv1.ExecuteRequest{Query: "q"}, room: sendRoom}
	var err error
	if behind != nil {
		if r.resume, err = parseToken(opResume, behind, checksum(r.request)); err != nil {
			t.Fatal(err)
		}
	}
	if err = r.Header([]string{"n"}); err != nil {
		t.Fatal(err)
	}
	for _, b := range batches {
		rows := make([]query.Value, len(b))
		for i, n := range b {
			rows[i] = n
		}
		if err := r.Rows(query.Batch{rows}); err != nil {
			t.Fatal(err)
		}
	}
	if err := r.finish(&queryv1.Trailer{}); err != nil {
		t.Fatal(err)
	}
	return w
}

// TestMessages: a short answer is one message; of a long one each message says how to go on behind
// it.
func TestMessages(t *testing.T) {
	for want, batches := range map[string][][]int64{
		"h.":           nil,
		"h123.":        {{1, 2, 3}},
		"h12+ 3+ 4+ .": {{1, 2}, {3}, {4}},
	} {
		if got := yield(t, nil, batches...).String(); got != want {
			t.Errorf("%v: %s, want %s", batches, got, want)
		}
	}
	long := [][]int64{{1, 2}, {3}, {4}}
	sent := yield(t, nil, long...)
	for i, want := range []string{"h3+ 4+ .", "h4.", "h."} {
		behind := sent.messages[i].GetRows().GetResumeToken()
		if got := yield(t, behind, long...).String(); got != want {
			t.Errorf("behind message %d: %s, want %s", i, got, want)
		}
	}
	many := make([]int64, fewRows+1)
	if m := yield(t, nil, many).messages; len(m) != 2 || m[0].GetTrailer() != nil {
		t.Errorf("%d rows wait for the end of the answer", len(many))
	}
}
