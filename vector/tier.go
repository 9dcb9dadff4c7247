package vector

import (
	"fmt"
	"os"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

const tierVariable = "CODEGRAPH_SIMD"

var kernels, errTier = kernel.Choose(os.Getenv(tierVariable))

// Tier names the kernels chosen at start-up: "avx512", "avx2", "neon" or "go". The environment
// variable CODEGRAPH_SIMD forces one.
func Tier() string { return kernels.Name }

// CheckTier returns an error if CODEGRAPH_SIMD names a tier that is unknown or cannot run here.
// The package then uses the "go" tier.
func CheckTier() error {
	if errTier != nil {
		return fmt.Errorf("%s: %w", tierVariable, errTier)
	}
	return nil
}
