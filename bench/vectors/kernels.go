package main

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"unsafe"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

const kernelDim = 256

// kernelTime is the cost of a kernel per vector, with its input in the cache.
type kernelTime struct {
	Name string  `json:"name"`
	Go   float64 `json:"go_ns"`
	SIMD float64 `json:"simd_ns"`
}

func (r *report) measureKernels() error {
	simd, err := kernel.Choose(r.Tier)
	if err != nil {
		return err
	}
	// The kernels do not branch on their data. Writing it gives every page its own memory.
	memory := bytes.Repeat([]byte{1}, 256<<20)
	codes := unsafe.Slice((*int8)(unsafe.Pointer(&memory[0])), len(memory))
	rows := make([]uint32, len(codes)/kernelDim)
	for i := range rows {
		rows[i] = uint32(i)
	}
	products, estimates := make([]int32, len(rows)), make([]int16, 512)
	wide, flips := make([]int32, kernelDim), make([]int32, kernelDim)
	floats, narrow := slices.Repeat([]float32{0.3}, kernelDim), make([]int8, kernelDim)
	dots := func(s *kernel.Set, n int) { s.Dots(products[:n], codes[:kernelDim], codes, rows[:n]) }
	scan := func(s *kernel.Set, blocks []byte) { s.Scan(estimates, memory[:4*kernelDim], blocks) }

	fmt.Printf("\n%-24s %10s %10s %8s\n", "ns per 256-d vector", "go", r.Tier, "ratio")
	for _, c := range []struct {
		name    string
		vectors int
		want    float64
		run     func(*kernel.Set)
	}{
		{"int8 dot", 1, 0, func(s *kernel.Set) { dots(s, 1) }},
		{"int8 scan", 64, 20, func(s *kernel.Set) { dots(s, 64) }},
		{"1-bit scan", len(estimates), 6, func(s *kernel.Set) { scan(s, memory) }},
		{"rotation round", 1, 0, func(s *kernel.Set) { s.Rotate(wide, flips) }},
		{"quantization", 1, 0, func(s *kernel.Set) { s.Quantize(narrow, floats, 1) }},
	} {
		nanos := func(s kernel.Set) float64 {
			return 1e9 * fastest(300, func() { c.run(&s) }) / float64(c.vectors)
		}
		t := kernelTime{c.name, nanos(kernel.Portable()), nanos(simd)}
		for range 5 { // in turns, so that a slow phase of the machine affects both
			t.Go, t.SIMD = min(t.Go, nanos(kernel.Portable())), min(t.SIMD, nanos(simd))
		}
		fmt.Printf("%-24s %10.1f %10.1f %8.1f\n", t.Name, t.Go, t.SIMD, t.Go/t.SIMD)
		if r.Kernels = append(r.Kernels, t); c.want > 0 {
			r.judgeSpeed(c.name+" vs pure Go", t.Go/t.SIMD, c.want)
		}
	}

	fmt.Printf("\n%-24s %10s %10s\n", "256 MiB on one core", "GB/s", "of read")
	r.Bandwidth = map[string]float64{}
	stream := func(name string, f func()) {
		rate := float64(len(memory)) / fastest(1, f) / 1e9
		r.Bandwidth[name] = rate
		fmt.Printf("%-24s %10.1f %9.0f%%\n", name, rate, 100*rate/r.Bandwidth["read"])
	}
	stream("read", func() { runtime.KeepAlive(bytes.IndexByte(memory, 0)) })
	stream("int8 scan", func() { dots(&simd, len(rows)) })
	stream("1-bit scan", func() {
		for blocks := range slices.Chunk(memory, len(estimates)*kernelDim/8) {
			scan(&simd, blocks)
		}
	})
	return nil
}
