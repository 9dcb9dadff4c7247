package units

import (
	"strconv"
	"testing"
	"time"
)

func TestParseSize(t *testing.T) {
	for text, want := range map[string]int64{"0": 0, "4096": 4096, "010": 10, "+1": 1, "12B": 12,
		"1KiB": 1 << 10, "64MiB": 64 << 20, "3TiB": 3 << 40, "5 GiB": 5 << 30, "2Gi": 2 << 30,
		"2G": 2e9, "2gb": 2e9, "64MB": 64e6, "1.5GiB": 3 << 29, ".5k": 500, "0.1Ki": 102,
		"1.5e+09": 15e8, "4611686018427387903": 1<<62 - 1} {
		if got, err := ParseSize(text); err != nil || got != want {
			t.Errorf("ParseSize(%q) = %d, %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "x", "-1", "GiB", "1 2", "1.5", "1,5G", "2i", "2GG", "0x10",
		"9999999999TiB", "1e99", "0.0001k"} {
		if got, err := ParseSize(text); err == nil {
			t.Errorf("ParseSize(%q) = %d, want an error", text, got)
		}
	}
}

func TestParseDuration(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{"0": 0, "90s": 90 * time.Second, "7d": 7 * day,
		"1.5d": 36 * time.Hour, "1w2d12h": 9*day + 12*time.Hour, "-1d": -day, "010d": 10 * day} {
		if got, err := ParseDuration(text); err != nil || got != want {
			t.Errorf("ParseDuration(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "7", "d", ".d", "1.2.3d", "7dd", "1y", "999999d"} {
		if got, err := ParseDuration(text); err == nil {
			t.Errorf("ParseDuration(%q) = %v, want an error", text, got)
		}
	}
}

// FuzzParse checks that both parsers agree with the standard library wherever it accepts the input.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{"1.5GiB", "1w2d3h", "1h30m", "0042"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		size, err := ParseSize(text)
		want, stdErr := strconv.ParseUint(text, 10, 62)
		if size < 0 || stdErr == nil && (err != nil || uint64(size) != want) {
			t.Errorf("ParseSize(%q) = %d, %v", text, size, err)
		}
		d, err := ParseDuration(text)
		if want, stdErr := time.ParseDuration(text); stdErr == nil && (err != nil || d != want) {
			t.Errorf("ParseDuration(%q) = %v, %v; want %v", text, d, err, want)
		}
	})
}
