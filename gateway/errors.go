package gateway

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
)

// statusClientClosed is nginx's status for a caller that left before the response.
const statusClientClosed = 499

var statusOfKind = map[graph.ErrorKind]int{
	graph.KindInvalid:      http.StatusBadRequest,
	graph.KindAmbiguous:    http.StatusBadRequest,
	graph.KindUnsupported:  http.StatusBadRequest,
	graph.KindUnauthorized: http.StatusUnauthorized,
	graph.KindForbidden:    http.StatusForbidden,
	graph.KindNotFound:     http.StatusNotFound,
	graph.KindExists:       http.StatusConflict,
	graph.KindConflict:     http.StatusConflict,
	graph.KindLimit:        http.StatusUnprocessableEntity,
	graph.KindCanceled:     statusClientClosed,
	graph.KindUnavailable:  http.StatusServiceUnavailable,
	graph.KindNotLeader:    http.StatusServiceUnavailable,
	graph.KindStaleEpoch:   http.StatusServiceUnavailable,
	graph.KindDeadline:     http.StatusGatewayTimeout,
	graph.KindDiskFull:     http.StatusInsufficientStorage,
}

// statusError is an error with a status that its kind does not imply.
type statusError struct {
	error
	status int
}

// Unwrap returns the cause.
func (e statusError) Unwrap() error { return e.error }

func withStatus(status int, err error) error { return statusError{err, status} }

func invalid(format string, args ...any) *graph.Error {
	return graph.Errorf(op, graph.KindInvalid, format, args...)
}

func statusOf(err error) int {
	if s, ok := errors.AsType[statusError](err); ok {
		return s.status
	}
	switch graph.ReasonOf(err) {
	case graph.ReasonRateLimited, graph.ReasonOverloaded, graph.ReasonPrincipal,
		graph.ReasonNodeMemory:
		return http.StatusTooManyRequests
	}
	return cmp.Or(statusOfKind[graph.KindOf(err)], http.StatusInternalServerError)
}

// errorBody is the value of "error" in a response; errorSchema describes it.
type errorBody struct {
	Kind       string           `json:"kind"`
	Reason     string           `json:"reason,omitempty"`
	Message    string           `json:"message"`
	Remedy     string           `json:"remedy,omitempty"`
	Line       uint32           `json:"line,omitempty"`
	Column     uint32           `json:"column,omitempty"`
	Rendered   string           `json:"rendered,omitempty"`
	Candidates []render.Message `json:"candidates,omitempty"`
}

func writeError(w http.ResponseWriter, err error) {
	body := errorBody{Kind: strings.ReplaceAll(graph.KindOf(err).String(), " ", "_"),
		Reason: string(graph.ReasonOf(err))}
	body.Message, body.Remedy = render.Error(err)
	if e, ok := errors.AsType[*codegraph.Error](err); ok {
		body.Line, body.Column = e.Detail.GetLine(), e.Detail.GetColumn()
		body.Rendered = e.Detail.GetRendered()
		for _, c := range e.Detail.GetCandidates() {
			body.Candidates = append(body.Candidates, render.Message{Proto: c})
		}
	}
	status := statusOf(err)
	if status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	_ = writeJSON(w, status, map[string]errorBody{"error": body}) // it always marshals
}

// writeJSON fails only if it has written nothing.
func writeJSON(w http.ResponseWriter, status int, v any) error {
	body, err := json.Marshal(v)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(body, '\n')) // the caller has left
	return nil
}
