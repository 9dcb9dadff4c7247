package kernel

import (
	"fmt"
	"slices"
	"strings"
)

// Supported returns the tiers that this CPU and build can run, fastest first.
func Supported() []Set { return append(accelerated(), Portable()) }

// Choose returns the named tier or, for an empty name, the fastest that passes its self-check.
// With an error it returns the portable kernels, so the result is always usable.
func Choose(name string) (Set, error) { return choose(name, Supported()) }

func choose(name string, supported []Set) (Set, error) {
	if !slices.Contains([]string{"", "avx512", "avx2", "neon", "go"}, name) {
		return Portable(), fmt.Errorf("unknown SIMD tier %q: use avx512, avx2, neon or go", name)
	}
	var names []string
	for _, set := range supported {
		names = append(names, set.Name)
		if name != "" && name != set.Name {
			continue
		}
		err := selfCheck(set, 256, 1)
		if err == nil {
			return set, nil
		}
		if name != "" {
			return Portable(), err
		}
	}
	return Portable(), fmt.Errorf("SIMD tier %q is not supported by this CPU or build: use %s",
		name, strings.Join(names, " or "))
}
