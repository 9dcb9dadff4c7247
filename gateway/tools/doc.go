// Package tools is the MCP server: read-only tools that give coding agents compact text.
//
// A result is one page of at most the requested size. Its cursor holds an offset and the snapshot's
// timestamp, so any gateway can serve the next page by running the tool again. Every page ends with
// the revisions that were read and with what the result may lack.
package tools
