//go:build linux

package rig

import (
	"errors"
	"os"
	"path/filepath"
)

// previousRelease returns the codegraphd of the latest release in compat/RELEASES.
func previousRelease() (string, error) {
	dir := os.Getenv("CODEGRAPH_PREVIOUS")
	if dir == "" {
		return "", errors.New("rig: CODEGRAPH_PREVIOUS is not set; scripts/chaos.sh sets it")
	}
	return filepath.Abs(filepath.Join(dir, "bin", "codegraphd"))
}

// SwitchRelease makes node i start next with the release that it does not run now, and reports
// whether that is this tree's.
func (r *Rig) SwitchRelease(i int) (upgraded bool, err error) {
	previous, err := previousRelease()
	if err != nil {
		return false, err
	}
	if r.Running(i) != previous {
		return false, r.SetBinary(i, previous)
	}
	current, err := filepath.Abs(r.opts.Bin)
	if err != nil {
		return false, err
	}
	return true, r.SetBinary(i, current)
}
