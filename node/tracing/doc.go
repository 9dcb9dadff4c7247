// Package tracing exports OpenTelemetry traces of gRPC requests over OTLP/HTTP. A trace starts at
// the client port, or continues the caller's W3C trace context, and follows the request to other
// nodes. A nil *Tracer is valid and adds nothing to the request path.
//
// The package writes OTLP itself, because the OpenTelemetry SDK adds 1 MB to the server.
//
// Invariants:
//
//	TR1  A span holds the method, the node and the status code: never query text, data or an
//	     error's message.
//	TR2  Background calls between nodes start no trace.
//	TR3  A slow or missing collector costs spans, and never delays a request.
//	TR4  Logs hold no part of the configured headers, and no response body, which may echo them.
package tracing
