package temporal

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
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

// amount collects parts that may have fractions: what is no whole month is counted in days, and
// what is no whole day in seconds.
type amount struct {
	months, days, seconds float64
	nanos                 float64
}

func (a amount) duration() (Duration, error) {
	months, rest := math.Modf(a.months)
	days, dayRest := math.Modf(a.days + rest*monthDays)
	seconds, secondRest := math.Modf(a.seconds)
	nanos := math.Round(dayRest*float64(dayNanos)) + math.Round(secondRest*1e9) + math.Trunc(a.nanos)
	for _, n := range []float64{months, days, seconds, nanos} {
		if !(math.Abs(n) < 1<<62) {
			return Duration{}, errTooLong
		}
	}
	return normal(int64(months), int64(days), int64(seconds), int64(nanos)), nil
}

// normal brings the nanoseconds into their bounds.
func normal(months, days, seconds, nanos int64) Duration {
	carry := floorDiv(nanos, second)
	return Duration{months, days, seconds + carry, nanos - carry*second}
}

// units says how much of an amount one of a unit is.
var units = map[string]amount{
	"years": {months: 12}, "quarters": {months: 3}, "months": {months: 1}, "weeks": {days: 7},
	"days": {days: 1}, "hours": {seconds: 3600}, "minutes": {seconds: 60}, "seconds": {seconds: 1},
	"milliseconds": {nanos: 1e6}, "microseconds": {nanos: 1e3}, "nanoseconds": {nanos: 1},
}

func (a *amount) add(n float64, unit amount) {
	a.months += n * unit.months
	a.days += n * unit.days
	a.seconds += n * unit.seconds
	a.nanos += n * unit.nanos
}

// DurationFromMap makes a Duration of a map of units.
func DurationFromMap(m map[string]any) (Duration, error) {
	var a amount
	for _, name := range slices.Sorted(maps.Keys(m)) { // the order counts for sums of fractions
		unit, ok := units[name]
		if !ok {
			return Duration{}, fmt.Errorf("unknown unit %q", name)
		}
		switch v := m[name].(type) {
		case int64:
			a.add(float64(v), unit)
		case float64:
			a.add(v, unit)
		default:
			return Duration{}, fmt.Errorf("%s must be a number", name)
		}
	}
	return a.duration()
}

const number = `(?:([+-]?\d+(?:[.,]\d+)?)`

var (
	unitForm = regexp.MustCompile(`^([+-]?)P` + number + `Y)?` + number + `M)?` + number + `W)?` +
		number + `D)?(?:T` + number + `H)?` + number + `M)?` + number + `S)?)?$`)
	unitNames  = []string{"years", "months", "weeks", "days", "hours", "minutes", "seconds"}
	clockForm  = regexp.MustCompile(`^P(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d(?:\.\d+)?)$`)
	clockNames = []string{"years", "months", "days", "hours", "minutes", "seconds"}
)

// ParseDuration reads P12Y5M14DT16H12M70.5S, and P2012-02-02T14:37:21.545.
func ParseDuration(text string) (Duration, error) {
	groups, names, sign := unitForm.FindStringSubmatch(text), unitNames, 1.0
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
		n, err := strconv.ParseFloat(strings.Replace(groups[i+1], ",", ".", 1), 64)
		if err != nil {
			return Duration{}, err
		}
		a.add(sign*n, units[name])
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

// Times is d * f, with fractions as DurationFromMap counts them.
func (d Duration) Times(f float64) (Duration, error) {
	return amount{float64(d.Months) * f, float64(d.Days) * f, float64(d.Seconds) * f,
		float64(d.Nanos) * f}.duration()
}

// CompareDurations orders by the mean length, then by the parts.
func CompareDurations(a, b Duration) int {
	length := func(d Duration) float64 {
		return (float64(d.Months)*monthDays+float64(d.Days))*daySeconds + float64(d.Seconds)
	}
	return cmp.Or(cmp.Compare(length(a), length(b)), cmp.Compare(a.Nanos, b.Nanos),
		cmp.Compare(a.Months, b.Months), cmp.Compare(a.Days, b.Days), cmp.Compare(a.Seconds, b.Seconds))
}
