// Package coldsort sorts slices off the hot paths with one shared copy of the algorithm.
//
// The compiler generates slices.SortFunc again for every element layout, at 10 to 30 KB each. The
// functions here are thin wrappers of package sort, which is compiled once but is slower and
// allocates. Use package slices on query, apply and search hot paths, and for pointers, strings
// and integers, whose code is linked anyway.
//
// Invariants:
//
//	CS1  Each function gives the same order as its counterpart in package slices, ties included.
package coldsort
