package units

import (
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"time"
)

const maxSize = 1 << 62

var (
	sizePattern = regexp.MustCompile(`^\+?(\d*\.?\d+(?:e\+?\d\d?)?)\s*(?:([kmgt])(i?))?b?$`)
	daysPattern = regexp.MustCompile(`[\d.]+[dw]`)
)

// ParseSize parses a number of bytes, such as 4096, 2G, 2Gi or 1.5GiB. As in Kubernetes, K, M, G
// and T are powers of 1000, and Ki, Mi, Gi and Ti are powers of 1024. Case is ignored and the final
// B is optional. The result is rounded down to whole bytes.
func ParseSize(text string) (int64, error) {
	invalid := fmt.Errorf("%q is not a size; use a value such as 64MiB, 1.5Gi or 2G", text)
	m := sizePattern.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text)))
	if m == nil {
		return 0, invalid
	}
	n, ok := new(big.Rat).SetString(m[1])
	if !ok || m[2] == "" && !n.IsInt() {
		return 0, invalid
	}
	base := big.NewRat(1000, 1)
	if m[3] != "" {
		base.SetInt64(1024)
	}
	for range strings.Index("_kmgt", m[2]) {
		n.Mul(n, base)
	}
	bytes := new(big.Int).Quo(n.Num(), n.Denom())
	// Zero often means "default" or "unlimited", so nothing else may round to it.
	if !bytes.IsInt64() || bytes.Int64() > maxSize || bytes.Sign() != n.Sign() {
		return 0, fmt.Errorf("size %q is out of range", text)
	}
	return bytes.Int64(), nil
}

// ParseDuration extends time.ParseDuration with the units d (24 hours) and w (7 days).
func ParseDuration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(daysPattern.ReplaceAllStringFunc(strings.TrimSpace(text), toHours))
	if err != nil {
		return 0, fmt.Errorf("%q is not a valid duration; use a value such as 30s, 1h30m or 7d", text)
	}
	return d, nil
}

// toHours rewrites a number of days or weeks as hours. It leaves a malformed number unchanged.
func toHours(term string) string {
	n, ok := new(big.Rat).SetString(term[:len(term)-1])
	if !ok {
		return term
	}
	hours := int64(24)
	if strings.HasSuffix(term, "w") {
		hours *= 7
	}
	return n.Mul(n, big.NewRat(hours, 1)).FloatString(12) + "h"
}
