// Package patch turns the plan of a rename into a unified diff. It only reads files.
package patch
