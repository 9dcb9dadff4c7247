// Package report renders a check as Markdown or SARIF, and an architecture as Mermaid or DOT. Names
// and messages come from repositories, so each format escapes them.
package report
