package main

import (
	"strconv"
	"time"

	"github.com/codegraphdb/codegraph/internal/render"
	"github.com/codegraphdb/codegraph/internal/units"
)

// durationFlag is a duration flag that also accepts days and weeks.
type durationFlag time.Duration

func (d *durationFlag) Type() string { return "duration" }

func (d *durationFlag) String() string {
	if *d == 0 {
		return "0" // help omits this default
	}
	return time.Duration(*d).String()
}

func (d *durationFlag) Set(text string) error {
	v, err := units.ParseDuration(text)
	*d = durationFlag(v)
	return err
}

// sizeFlag is a number of bytes with an optional unit.
type sizeFlag int64

func (s *sizeFlag) Type() string   { return "size" }
func (s *sizeFlag) String() string { return strconv.FormatInt(int64(*s), 10) }

func (s *sizeFlag) Set(text string) error {
	v, err := units.ParseSize(text)
	*s = sizeFlag(v)
	return err
}

// mibFlag is a number of MiB. A value with a unit is rounded up to whole MiB.
type mibFlag int64

func (m *mibFlag) Type() string   { return "size" }
func (m *mibFlag) String() string { return strconv.FormatInt(int64(*m), 10) }

func (m *mibFlag) Set(text string) error {
	if n, err := strconv.ParseInt(text, 0, 64); err == nil {
		*m = mibFlag(n)
		return nil
	}
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		text += "MiB"
	}
	bytes, err := units.ParseSize(text)
	*m = mibFlag((bytes + 1<<20 - 1) >> 20)
	return err
}

// canonicalKinds maps --kind values to schema labels.
func canonicalKinds(kinds []string) []string { return texts(kinds, render.Label) }
