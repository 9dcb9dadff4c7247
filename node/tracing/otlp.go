package tracing

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// Field numbers of the messages in opentelemetry/proto, version 1.
const (
	requestResourceSpans   = 1
	resourceSpansResource  = 1
	resourceSpansScopes    = 2
	resourceAttributes     = 1
	scopeSpansScope        = 1
	scopeSpansSpans        = 2
	scopeName              = 1
	spanTraceID            = 1
	spanSpanID             = 2
	spanParentID           = 4
	spanName               = 5
	spanKindField          = 6
	spanStartTime          = 7
	spanEndTime            = 8
	spanAttributes         = 9
	spanStatus             = 15
	spanFlags              = 16
	statusMessage          = 2
	statusCode             = 3
	attributeKey           = 1
	attributeValue         = 2
	valueString            = 1
	valueInt               = 3
	responsePartialSuccess = 1
	partialRejectedSpans   = 1
)

// Values of Status.StatusCode and SpanFlags.
const (
	statusCodeError = 2
	flagHasIsRemote = 0x100
	flagIsRemote    = 0x200
)

// message is an encoded protobuf message. Its methods append a field.
type message []byte

func (m message) bytes(field protowire.Number, v []byte) message {
	return protowire.AppendBytes(protowire.AppendTag(m, field, protowire.BytesType), v)
}

// text replaces invalid UTF-8, for which a collector would refuse the whole batch.
func (m message) text(field protowire.Number, v string) message {
	return m.bytes(field, []byte(strings.ToValidUTF8(v, "\uFFFD")))
}

func (m message) varint(field protowire.Number, v uint64) message {
	return protowire.AppendVarint(protowire.AppendTag(m, field, protowire.VarintType), v)
}

func (m message) fixed32(field protowire.Number, v uint32) message {
	return protowire.AppendFixed32(protowire.AppendTag(m, field, protowire.Fixed32Type), v)
}

func (m message) fixed64(field protowire.Number, v uint64) message {
	return protowire.AppendFixed64(protowire.AppendTag(m, field, protowire.Fixed64Type), v)
}

func (m message) attribute(field protowire.Number, key string, value message) message {
	return m.bytes(field, message{}.text(attributeKey, key).bytes(attributeValue, value))
}

func encodeResource(attributes map[string]string) []byte {
	var m message
	for _, key := range slices.Sorted(maps.Keys(attributes)) {
		m = m.attribute(resourceAttributes, key, message{}.text(valueString, attributes[key]))
	}
	return m
}

// encodeRequest returns an ExportTraceServiceRequest.
func encodeRequest(resource []byte, batch []*span) []byte {
	scope := message{}.bytes(scopeSpansScope, message{}.text(scopeName, "codegraph"))
	var scratch message
	for _, s := range batch {
		scratch = appendSpan(scratch[:0], s)
		scope = scope.bytes(scopeSpansSpans, scratch)
	}
	return message{}.bytes(requestResourceSpans,
		message{}.bytes(resourceSpansResource, resource).bytes(resourceSpansScopes, scope))
}

func appendSpan(m message, s *span) message {
	m = m.bytes(spanTraceID, s.traceID[:]).bytes(spanSpanID, s.spanID[:])
	if s.parent.valid() {
		m = m.bytes(spanParentID, s.parent.spanID[:])
	}
	var status message
	if s.failed {
		status = status.text(statusMessage, s.code.String()).varint(statusCode, statusCodeError)
	}
	flags := uint32(s.flags) | flagHasIsRemote
	if s.parent.remote {
		flags |= flagIsRemote
	}
	return m.text(spanName, s.name).
		varint(spanKindField, uint64(s.kind)).
		fixed64(spanStartTime, uint64(s.started.UnixNano())).
		fixed64(spanEndTime, uint64(s.started.Add(s.duration).UnixNano())).
		attribute(spanAttributes, "rpc.system", message{}.text(valueString, "grpc")).
		attribute(spanAttributes, "rpc.grpc.status_code", message{}.varint(valueInt, uint64(s.code))).
		bytes(spanStatus, status).
		fixed32(spanFlags, flags)
}

// rejectedSpans returns the number of spans that an ExportTraceServiceResponse reports as rejected.
func rejectedSpans(response []byte) int64 {
	partial, _ := protowire.ConsumeBytes(
		findField(response, responsePartialSuccess, protowire.BytesType))
	n, _ := protowire.ConsumeVarint(findField(partial, partialRejectedSpans, protowire.VarintType))
	return int64(n)
}

// findField returns the encoded value of a field, or nil if it is missing or m is malformed.
func findField(m []byte, field protowire.Number, wireType protowire.Type) []byte {
	for {
		number, typ, size := protowire.ConsumeField(m)
		if size < 0 {
			return nil
		}
		if number == field && typ == wireType {
			_, _, tagSize := protowire.ConsumeTag(m)
			return m[tagSize:size]
		}
		m = m[size:]
	}
}
