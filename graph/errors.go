package graph

import (
	"errors"
	"fmt"
	"strings"
)

// ErrorKind classifies an error. Values are wire-stable: append, never reorder.
type ErrorKind uint8

// The kinds of errors. api maps each to one gRPC status code; cgctl to one exit code.
const (
	KindOther        ErrorKind = iota // not classified
	KindInvalid                       // the request is malformed; the same request fails again
	KindNotFound                      // the named thing does not exist
	KindExists                        // the thing exists already
	KindConflict                      // a precondition does not hold or somebody else holds a lock
	KindUnavailable                   // cannot be served now; a retry may help
	KindDeadline                      // the deadline ended the work
	KindLimit                         // a bound on rows, memory, edges or size was met
	KindUnauthorized                  // who asks is unknown
	KindForbidden                     // who asks may not
	KindUnsupported                   // known, but not offered
	KindCorrupt                       // stored bytes are not what was written
	KindInternal                      // a bug
	KindCanceled                      // the caller gave up
	KindNotLeader                     // the replica asked does not lead the group
	KindStaleEpoch                    // the request was routed by an old map
	KindAmbiguous                     // several things match a name
	KindDiskFull                      // writes are refused until space is freed
	KindUnknown                       // the outcome of a write is not known; ask again by its id
)

var kindNames = [...]string{
	"other", "invalid", "not found", "exists", "conflict", "unavailable", "deadline", "limit",
	"unauthorized", "forbidden", "unsupported", "corrupt", "internal", "canceled", "not leader",
	"stale epoch", "ambiguous", "disk full", "unknown outcome",
}

// String returns the kind in words.
func (k ErrorKind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return fmt.Sprintf("kind %d", uint8(k))
}

// Error is an error with the operation that failed, its kind and, where there is one, the remedy.
type Error struct {
	Op     string    // "shard.Apply", "ingest.Open"
	Kind   ErrorKind // what class of failure
	Reason Reason    // tells apart what one kind covers; may be empty
	Msg    string    // names the thing and the place
	Remedy string    // what the reader can do about it; may be empty
	Err    error     // the cause; may be nil
}

// Reason tells apart errors of one kind for whoever reacts to them. Values travel: none changes.
type Reason string

// The reasons for which a transaction is refused.
const (
	ReasonOwnedByIngest Reason = "OWNED_BY_INGEST" // only an import may do that (1.1)
	ReasonLocked        Reason = "LOCKED"          // another transaction is under way there
	ReasonChanged       Reason = "CHANGED"         // changed since the beginning; begin again
	ReasonPrecondition  Reason = "PRECONDITION"    // a precondition of the request does not hold
	ReasonHasEdges      Reason = "HAS_EDGES"       // a vertex with edges is deleted only with them
	ReasonTooOld        Reason = "TOO_OLD"         // a timestamp lies below what the shard keeps
	ReasonNotIngested   Reason = "NOT_INGESTED"    // no revision of that name was ever taken in
	ReasonEnded         Reason = "ENDED"           // the transaction has ended otherwise
)

// The reasons for which a question is not answered, or not in full.
const (
	ReasonSyntax        Reason = "SYNTAX_ERROR"      // the query is wrong; the error says where
	ReasonMemory        Reason = "MEMORY_LIMIT"      // the query holds more than its own budget
	ReasonNodeMemory    Reason = "NODE_MEMORY"       // all queries of the node hold too much
	ReasonRows          Reason = "ROW_LIMIT"         // the answer has too many rows
	ReasonEdges         Reason = "EDGE_BUDGET"       // the query visits too many edges
	ReasonTimeout       Reason = "QUERY_TIMEOUT"     // the deadline ended the query
	ReasonKilled        Reason = "QUERY_KILLED"      // somebody ended the query
	ReasonOverloaded    Reason = "OVERLOADED"        // this node has too much to do
	ReasonPrincipal     Reason = "TOO_MANY_QUERIES"  // who asks has too many requests waiting
	ReasonShard         Reason = "SHARD_UNAVAILABLE" // no replica of a shard can be read
	ReasonToken         Reason = "INVALID_TOKEN"     // no token, or one of another request
	ReasonNotRepeatable Reason = "NOT_REPEATABLE"    // rows differ each time
)

// Reasons of writes under a uniqueness constraint.
const (
	ReasonConstraint Reason = "CONSTRAINT_VIOLATION" // two vertices would have the same key
	ReasonUnclaimed  Reason = "CONSTRAINT_UNCHECKED" // the write did not know of the constraint
)

// ReasonRateLimited marks a request over its caller's rate limit.
const ReasonRateLimited Reason = "RATE_LIMITED"

// ReasonProviderLimit says that an embedding provider refuses requests until its rate limit resets.
const ReasonProviderLimit Reason = "PROVIDER_LIMIT"

// ReasonNotEnabled marks a feature that needs newer nodes or a higher cluster version.
const ReasonNotEnabled Reason = "NOT_ENABLED"

// ReasonShardMoved says that a request met a shard that has been split or merged. Retrying helps.
const ReasonShardMoved Reason = "SHARD_MOVED"

// Error returns "op: message: cause (remedy)".
func (e *Error) Error() string {
	var b strings.Builder
	if e.Op != "" {
		b.WriteString(e.Op)
		b.WriteString(": ")
	}
	msg := e.Msg
	if msg == "" && e.Err == nil {
		msg = e.Kind.String()
	}
	b.WriteString(msg)
	if e.Err != nil {
		if msg != "" {
			b.WriteString(": ")
		}
		b.WriteString(e.Err.Error())
	}
	if e.Remedy != "" {
		b.WriteString(" (")
		b.WriteString(e.Remedy)
		b.WriteString(")")
	}
	return b.String()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Errorf makes an Error; the format may wrap a cause with %w.
func Errorf(op string, kind ErrorKind, format string, args ...any) *Error {
	err := fmt.Errorf(format, args...)
	cause := errors.Unwrap(err)
	if cause == nil {
		return &Error{Op: op, Kind: kind, Msg: err.Error()}
	}
	msg := strings.TrimSuffix(strings.TrimSuffix(err.Error(), cause.Error()), ": ")
	return &Error{Op: op, Kind: kind, Msg: msg, Err: cause}
}

// WithRemedy returns e with what the reader can do about it.
func (e *Error) WithRemedy(format string, args ...any) *Error {
	e.Remedy = fmt.Sprintf(format, args...)
	return e
}

// WithReason returns e with the reason.
func (e *Error) WithReason(r Reason) *Error {
	e.Reason = r
	return e
}

// ReasonOf returns the reason of the first Error in err's chain that has one, "" if none has.
func ReasonOf(err error) Reason {
	for err != nil {
		var e *Error
		if !errors.As(err, &e) {
			return ""
		}
		if e.Reason != "" {
			return e.Reason
		}
		err = e.Err
	}
	return ""
}

// KindOf returns the kind of the first Error in err's chain, KindOther if there is none.
func KindOf(err error) ErrorKind {
	var e *Error
	if errors.As(err, &e) {
		return e.Kind
	}
	return KindOther
}

// IsKind tells whether the first Error in err's chain is of kind k.
func IsKind(err error, k ErrorKind) bool { return err != nil && KindOf(err) == k }

// ParseErrorKind returns the kind that String spells; KindOther for anything else.
func ParseErrorKind(s string) ErrorKind {
	for i, name := range kindNames {
		if name == s {
			return ErrorKind(i)
		}
	}
	return KindOther
}

// Size writes a number of bytes for people: "256 MiB", "600 bytes".
func Size(n int64) string {
	units := []string{"bytes", "KiB", "MiB", "GiB", "TiB"}
	i := 0
	for n != 0 && n%1024 == 0 && i < len(units)-1 {
		n /= 1024
		i++
	}
	return fmt.Sprintf("%d %s", n, units[i])
}
