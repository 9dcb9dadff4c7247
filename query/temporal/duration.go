package temporal

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Duration is a length of time. Its parts are not turned into each other; each may be negative.
type Duration struct {
	Months  int64
	Days    int64
	Seconds int64
	Nanos   int64 // from 0 to 999,999,999, on top of Seconds
}

// monthDays is the mean length of a month in the Gregorian calendar; fractions are counted by it.
const monthDays = 30.436875

var errTooLong = errors.New("the duration is too long")

// amount collects parts that may have fractions, exactly: what is no whole month is counted in
// days, and what is no whole day in nanoseconds.
type amount struct{ months, days, nanos big.Rat }

// whole returns the integer part of n, and leaves the fraction in it.
func whole(n *big.Rat) *big.Int {
	w := new(big.Int).Quo(n.Num(), n.Denom())
	n.Sub(n, new(big.Rat).SetInt(w))
	return w
}

func (a *amount) duration() (Duration, error) {
	const monthSeconds = monthDays * daySeconds
	months := whole(&a.months)
	a.days.Add(&a.days, a.months.Mul(&a.months, big.NewRat(monthSeconds, daySeconds)))
	days := whole(&a.days)
	a.nanos.Add(&a.nanos, a.days.Mul(&a.days, big.NewRat(dayNanos, 1)))
	seconds, nanos := new(big.Int).DivMod(whole(&a.nanos), big.NewInt(second), new(big.Int))
	if !months.IsInt64() || !days.IsInt64() || !seconds.IsInt64() {
		return Duration{}, errTooLong
	}
	return Duration{months.Int64(), days.Int64(), seconds.Int64(), nanos.Int64()}, nil
}

// exact returns a number as it is written: 0.1 is a tenth. It is nil for anything else.
func exact(v any) *big.Rat {
	switch v := v.(type) {
	case int64:
		return big.NewRat(v, 1)
	case float64:
		n, _ := new(big.Rat).SetString(strconv.FormatFloat(v, 'g', -1, 64))
		return n
	}
	return nil
}

// normal brings the nanoseconds into their bounds.
func normal(months, days, seconds, nanos int64) Duration {
	carry := floorDiv(nanos, second)
	return Duration{months, days, seconds + carry, nanos - carry*second}
}

// unit is a length in months, days and nanoseconds.
type unit struct{ months, days, nanos int64 }

var units = map[string]unit{
	"years": {months: 12}, "quarters": {months: 3}, "months": {months: 1}, "weeks": {days: 7},
	"days": {days: 1}, "hours": {nanos: 3600e9}, "minutes": {nanos: 60e9}, "seconds": {nanos: 1e9},
	"milliseconds": {nanos: 1e6}, "microseconds": {nanos: 1e3}, "nanoseconds": {nanos: 1},
}

func (a *amount) add(n *big.Rat, u unit) {
	a.months.Add(&a.months, new(big.Rat).Mul(n, big.NewRat(u.months, 1)))
	a.days.Add(&a.days, new(big.Rat).Mul(n, big.NewRat(u.days, 1)))
	a.nanos.Add(&a.nanos, new(big.Rat).Mul(n, big.NewRat(u.nanos, 1)))
}

// DurationFromMap makes a Duration of a map of units.
func DurationFromMap(m map[string]any) (Duration, error) {
	var a amount
	for _, name := range slices.Sorted(maps.Keys(m)) {
		unit, ok := units[name]
		if !ok {
			return Duration{}, fmt.Errorf("unknown unit %q", name)
		}
		n := exact(m[name])
		if n == nil {
			return Duration{}, fmt.Errorf("%s must be a finite number", name)
		}
		a.add(n, unit)
	}
	return a.duration()
}

const number = `(?:([+-]?\d{1,30}(?:[.,]\d{1,30})?)`

var (
	unitForm = regexp.MustCompile(`^([+-]?)P` + number + `Y)?` + number + `M)?` + number + `W)?` +
		number + `D)?(?:T` + number + `H)?` + number + `M)?` + number + `S)?)?$`)
	unitNames  = []string{"years", "months", "weeks", "days", "hours", "minutes", "seconds"}
	clockForm  = regexp.MustCompile(`^P(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d(?:\.\d{1,30})?)$`)
	clockNames = []string{"years", "months", "days", "hours", "minutes", "seconds"}
)

// ParseDuration reads P12Y5M14DT16H12M70.5S, and P2012-02-02T14:37:21.545.
func ParseDuration(text string) (Duration, error) {
	groups, names, sign := unitForm.FindStringSubmatch(text), unitNames, int64(1)
	switch {
	case groups == nil:
		groups, names = clockForm.FindStringSubmatch(text), clockNames
	default:
		if groups[1] == "-" {
			sign = -1
		}
		groups = groups[1:]
	}
	if groups == nil || strings.HasSuffix(text, "P") || strings.HasSuffix(text, "T") {
		return Duration{}, fmt.Errorf("invalid duration %q; write it as P5M14DT16H12M10.5S", text)
	}
	var a amount
	for i, name := range names {
		if groups[i+1] == "" {
			continue
		}
		n, ok := new(big.Rat).SetString(strings.Replace(groups[i+1], ",", ".", 1))
		if !ok {
			return Duration{}, fmt.Errorf("invalid duration %q", text)
		}
		a.add(n.Mul(n, big.NewRat(sign, 1)), units[name])
	}
	return a.duration()
}

// String writes ISO 8601: P1Y5M14DT16H13M10.5S. Each part has its own sign.
func (d Duration) String() string {
	seconds, nanos := d.Seconds, d.Nanos
	if seconds < 0 && nanos > 0 { // so that both have one sign
		seconds, nanos = seconds+1, nanos-second
	}
	var b strings.Builder
	b.WriteByte('P')
	part := func(n int64, unit byte) {
		if n != 0 {
			b.WriteString(strconv.FormatInt(n, 10))
			b.WriteByte(unit)
		}
	}
	part(d.Months/12, 'Y')
	part(d.Months%12, 'M')
	part(d.Days, 'D')
	if seconds != 0 || nanos != 0 {
		b.WriteByte('T')
		part(seconds/3600, 'H')
		part(seconds/60%60, 'M')
		b.WriteString(secondsText(seconds%60, nanos))
	}
	if b.Len() == 1 {
		return "PT0S"
	}
	return b.String()
}

func secondsText(seconds, nanos int64) string {
	if nanos == 0 {
		if seconds == 0 {
			return ""
		}
		return fmt.Sprintf("%dS", seconds)
	}
	sign := ""
	if seconds < 0 || nanos < 0 {
		sign, seconds, nanos = "-", -seconds, -nanos
	}
	return fmt.Sprintf("%s%d.%sS", sign, seconds, strings.TrimRight(fmt.Sprintf("%09d", nanos), "0"))
}

// Plus is d + n times o.
func (d Duration) Plus(o Duration, n int64) Duration {
	return normal(d.Months+n*o.Months, d.Days+n*o.Days, d.Seconds+n*o.Seconds, d.Nanos+n*o.Nanos)
}

// Times is d * f, with fractions as DurationFromMap counts them. F is an int64 or a float64.
func (d Duration) Times(f any) (Duration, error) { return d.scaled(exact(f)) }

// Over is d / f.
func (d Duration) Over(f any) (Duration, error) {
	n := exact(f)
	if n == nil || n.Sign() == 0 {
		return Duration{}, errors.New("a duration is divided by a finite number other than zero")
	}
	return d.scaled(n.Inv(n))
}

func (d Duration) scaled(by *big.Rat) (Duration, error) {
	if by == nil {
		return Duration{}, errTooLong
	}
	var a amount
	a.add(by, unit{d.Months, d.Days, d.Nanos})
	a.add(new(big.Rat).Mul(by, big.NewRat(d.Seconds, 1)), unit{nanos: second})
	return a.duration()
}

// CompareDurations orders by the mean length, then by the parts.
func CompareDurations(a, b Duration) int {
	length := func(d Duration) float64 {
		return (float64(d.Months)*monthDays+float64(d.Days))*daySeconds + float64(d.Seconds)
	}
	return cmp.Or(cmp.Compare(length(a), length(b)), cmp.Compare(a.Nanos, b.Nanos),
		cmp.Compare(a.Months, b.Months), cmp.Compare(a.Days, b.Days), cmp.Compare(a.Seconds, b.Seconds))
}
