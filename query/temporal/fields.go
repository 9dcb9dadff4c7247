package temporal

import "strings"

// fieldNames has the names of parts by their lower case; it is never written after its making.
var fieldNames = func() map[string]string {
	names := map[string]string{"quarterday": "dayOfQuarter"}
	for _, name := range strings.Fields(`weekYear ordinalDay weekDay dayOfWeek dayOfQuarter
		offsetMinutes offsetSeconds epochSeconds epochMillis quartersOfYear monthsOfQuarter monthsOfYear
		daysOfWeek minutesOfHour secondsOfMinute millisecondsOfSecond microsecondsOfSecond
		nanosecondsOfSecond`) {
		names[strings.ToLower(name)] = name
	}
	return names
}()

// fieldName returns the usual spelling of a part that is named in any case.
func fieldName(name string) string {
	name = strings.ToLower(name)
	if usual, ok := fieldNames[name]; ok {
		return usual
	}
	return name
}

// Field is a part of an Instant by the name that Cypher gives it: an integer or a string. It is nil
// if this kind has no such part.
func (i Instant) Field(name string) any {
	name = fieldName(name)
	if n, ok := dateField(i.Day, name); ok && i.Kind.hasDate() {
		return n
	}
	if n, ok := timeField(i.Nano, name); ok && i.Kind.hasTime() {
		return n
	}
	if !i.Kind.hasOffset() {
		return nil
	}
	switch name {
	case "timezone":
		if i.Zone != nil {
			return i.zoneName()
		}
		return offsetText(i.Offset)
	case "offset":
		return offsetText(i.Offset)
	case "offsetMinutes":
		return i.Offset / 60
	case "offsetSeconds":
		return i.Offset
	}
	if i.Kind != DateTime {
		return nil
	}
	seconds, nanos := i.epoch()
	switch name {
	case "epochSeconds":
		return seconds
	case "epochMillis":
		return seconds*1000 + nanos/1_000_000
	}
	return nil
}

func timeField(nano int64, name string) (int64, bool) {
	switch name {
	case "hour":
		return nano / (3600 * second), true
	case "minute":
		return nano / (60 * second) % 60, true
	case "second":
		return nano / second % 60, true
	case "millisecond":
		return nano % second / 1_000_000, true
	case "microsecond":
		return nano % second / 1000, true
	case "nanosecond":
		return nano % second, true
	}
	return 0, false
}

// Field is a part of a Duration by the name that Cypher gives it; nil if there is none.
func (d Duration) Field(name string) any {
	name = fieldName(name)
	values := map[string]int64{
		"years": d.Months / 12, "quarters": d.Months / 3, "months": d.Months,
		"weeks": d.Days / 7, "days": d.Days,
		"hours": d.Seconds / 3600, "minutes": d.Seconds / 60, "seconds": d.Seconds,
		"milliseconds":   d.Seconds*1000 + d.Nanos/1_000_000,
		"microseconds":   d.Seconds*1_000_000 + d.Nanos/1000,
		"nanoseconds":    d.Seconds*second + d.Nanos,
		"quartersOfYear": d.Months / 3 % 4, "monthsOfQuarter": d.Months % 3,
		"monthsOfYear": d.Months % 12, "daysOfWeek": d.Days % 7,
		"minutesOfHour": d.Seconds / 60 % 60, "secondsOfMinute": d.Seconds % 60,
		"millisecondsOfSecond": d.Nanos / 1_000_000, "microsecondsOfSecond": d.Nanos / 1000,
		"nanosecondsOfSecond": d.Nanos,
	}
	if n, ok := values[name]; ok {
		return n
	}
	return nil
}
