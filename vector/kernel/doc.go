// Package kernel holds the inner loops of vector search, once for each instruction set.
//
// The Go implementation defines the results and every other tier reproduces them bit for bit.
// Assembly kernels do not check bounds: callers must keep the contracts documented on [Set].
// The build tag purego leaves the assembly out.
package kernel
