// Package render converts results to text and JSON, the same way for cgctl and the gateway.
package render
