// Package compat tests this tree against the previous release, the commit in the file PREVIOUS:
// its data directories, its nodes in a mixed cluster, its cgctl and its Go client. The tests need
// the build tag compat and that release's binaries; `make compat` provides both.
package compat
