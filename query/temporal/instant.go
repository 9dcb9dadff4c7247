package temporal

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
)

// Kind says what an Instant has: a date, a time, an offset from UTC.
type Kind uint8

// The kinds, in the order in which ORDER BY puts them.
const (
	DateTime      Kind = iota // all three
	LocalDateTime             // a date and a time
	Date
	Time // a time and an offset
	LocalTime
)

func (k Kind) hasDate() bool   { return k <= Date }
func (k Kind) hasTime() bool   { return k != Date }
func (k Kind) hasOffset() bool { return k == DateTime || k == Time }

// Instant is a date, a time, or both.
type Instant struct {
	Kind   Kind
	Day    int64          // local date in days since 1970-01-01; 0 without one
	Nano   int64          // local time in nanoseconds since midnight; 0 without one
	Offset int64          // seconds that the local time is ahead of UTC; 0 without one
	Zone   *time.Location // of a DateTime in a named zone, else nil
}

const (
	daySeconds = 24 * 60 * 60
	second     = int64(time.Second)
	dayNanos   = daySeconds * second
)

// Zones finds a time zone by its name.
type Zones func(name string) (*time.Location, error)

// New makes the Instant that a moment is in its location.
func New(k Kind, t time.Time) Instant {
	_, offset := t.Zone()
	local := t.Unix() + int64(offset)
	day := floorDiv(local, daySeconds)
	i := Instant{Kind: DateTime, Day: day, Offset: int64(offset),
		Nano: (local-day*daySeconds)*second + int64(t.Nanosecond())}
	if t.Location() != time.UTC && t.Location().String() != "" {
		i.Zone = t.Location()
	}
	return i.as(k)
}

func floorDiv(a, b int64) int64 {
	q := a / b
	if a%b != 0 && (a < 0) != (b < 0) {
		q--
	}
	return q
}

// as drops what another kind does not have; what it has in addition is zero.
func (i Instant) as(k Kind) Instant {
	if !k.hasDate() {
		i.Day = 0
	}
	if !k.hasTime() {
		i.Nano = 0
	}
	if !k.hasOffset() {
		i.Offset = 0
	}
	if k != DateTime {
		i.Zone = nil
	}
	i.Kind = k
	return i
}

// epoch is the moment in seconds since 1970 in UTC, with the nanoseconds on top.
func (i Instant) epoch() (seconds, nanos int64) {
	return i.Day*daySeconds + i.Nano/second - i.Offset, i.Nano % second
}

// moment is the Instant as Go has it.
func (i Instant) moment() time.Time {
	seconds, nanos := i.epoch()
	return time.Unix(seconds, nanos).In(i.location())
}

// location is the zone, or one made of the offset; the name of such a one is empty.
func (i Instant) location() *time.Location {
	if i.Zone != nil {
		return i.Zone
	}
	return time.FixedZone("", int(i.Offset))
}

// in sets the local date and time in a zone; where clocks skip it, that is later by what they skip.
// Where they repeat it, the offset of i stays if it is one of the two, else the earlier one is
// taken.
func (i Instant) in(zone *time.Location) Instant {
	local := i.Day*daySeconds + i.Nano/second
	offsetAt := func(moment int64) int64 {
		_, offset := time.Unix(moment, 0).In(zone).Zone()
		return int64(offset)
	}
	offset, after := offsetAt(local-daySeconds), offsetAt(local+daySeconds)
	if offsetAt(local-after) == after && (offsetAt(local-offset) != offset || i.Offset == after) {
		offset = after
	}
	return New(i.Kind, time.Unix(local-offset, i.Nano%second).In(zone))
}

// noOffset is the Offset of a local time that is not in a zone yet.
const noOffset = math.MinInt64

// Compare orders two instants of one kind by the moment, then by the offset.
func Compare(a, b Instant) int {
	x, xNanos := a.epoch()
	y, yNanos := b.epoch()
	return cmp.Or(cmp.Compare(x, y), cmp.Compare(xNanos, yNanos), cmp.Compare(a.Offset, b.Offset),
		cmp.Compare(a.zoneName(), b.zoneName()))
}

func (i Instant) zoneName() string {
	if i.Zone == nil {
		return ""
	}
	return i.Zone.String()
}

// String writes ISO 8601: 1984-10-11T12:31:14.645+01:00[Europe/Stockholm].
func (i Instant) String() string {
	var b strings.Builder
	if i.Kind.hasDate() {
		b.WriteString(dateText(i.Day))
	}
	if i.Kind.hasDate() && i.Kind.hasTime() {
		b.WriteByte('T')
	}
	if i.Kind.hasTime() {
		b.WriteString(timeText(i.Nano))
	}
	if i.Kind.hasOffset() {
		b.WriteString(offsetText(i.Offset))
	}
	if i.Zone != nil {
		b.WriteString("[" + i.zoneName() + "]")
	}
	return b.String()
}

func dateText(day int64) string {
	y, m, d := civil(day).Date()
	sign := ""
	switch {
	case y > 9999:
		sign = "+"
	case y < 0:
		sign, y = "-", -y
	}
	return fmt.Sprintf("%s%04d-%02d-%02d", sign, y, m, d)
}

// timeText leaves out seconds that are zero and writes fractions with 3, 6 or 9 digits.
func timeText(nano int64) string {
	seconds, nanos := nano/second, nano%second
	text := fmt.Sprintf("%02d:%02d", seconds/3600, seconds/60%60)
	if seconds%60 == 0 && nanos == 0 {
		return text
	}
	text += fmt.Sprintf(":%02d", seconds%60)
	switch {
	case nanos == 0:
		return text
	case nanos%1_000_000 == 0:
		return text + fmt.Sprintf(".%03d", nanos/1_000_000)
	case nanos%1000 == 0:
		return text + fmt.Sprintf(".%06d", nanos/1000)
	}
	return text + fmt.Sprintf(".%09d", nanos)
}

func offsetText(offset int64) string {
	if offset == 0 {
		return "Z"
	}
	sign := '+'
	if offset < 0 {
		sign, offset = '-', -offset
	}
	text := fmt.Sprintf("%c%02d:%02d", sign, offset/3600, offset/60%60)
	if offset%60 != 0 {
		text += fmt.Sprintf(":%02d", offset%60)
	}
	return text
}

var errNoDate = errors.New("a date is required: set the year or date field")
