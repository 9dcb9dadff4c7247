package temporal

// Add is i + n times d: first the months, then the days, then the rest. A date takes only whole
// days of the rest, a time only the rest.
func (i Instant) Add(d Duration, n int64) Instant {
	seconds := n * d.Seconds
	nanos := n * d.Nanos
	if !i.Kind.hasDate() {
		nano := (i.Nano + seconds%daySeconds*second + nanos) % dayNanos
		i.Nano = (nano + dayNanos) % dayNanos
		return i
	}
	i.Day = addMonths(i.Day, n*d.Months) + n*d.Days
	if i.Kind == Date {
		i.Day += seconds / daySeconds
		return i
	}
	if i.Zone != nil && (d.Months != 0 || d.Days != 0) { // the offset may change with the date
		i = i.in(i.Zone)
	}
	at, atNanos := i.epoch()
	at += seconds + floorDiv(atNanos+nanos, second)
	atNanos = atNanos + nanos - floorDiv(atNanos+nanos, second)*second
	moment := Instant{Kind: DateTime, Day: 0, Nano: atNanos, Offset: i.Offset, Zone: i.Zone}
	moment.Day = floorDiv(at+i.Offset, daySeconds)
	moment.Nano += (at + i.Offset - moment.Day*daySeconds) * second
	if i.Zone != nil {
		moment = New(DateTime, moment.moment())
	}
	return moment.as(i.Kind)
}

// aligned makes two instants comparable: what only one of them has is taken from there, except that
// a missing time is midnight. Without a date on both sides there are no months and days.
func aligned(a, b Instant) (x, y Instant, dates bool) {
	return a.completedBy(b), b.completedBy(a), a.Kind.hasDate() && b.Kind.hasDate()
}

// completedBy returns i as a DateTime, with the date and the zone of other where it has none.
func (i Instant) completedBy(other Instant) Instant {
	had := i.Kind
	if i.Kind = DateTime; !had.hasDate() {
		i.Day = other.Day
	}
	if had.hasOffset() {
		return i
	}
	if i.Offset = other.Offset; other.Zone != nil {
		i.Offset = noOffset
		return i.in(other.Zone)
	}
	return i
}

// Between is the duration from a to b in months, days and seconds, each as large as it can be.
func Between(a, b Instant) Duration {
	x, y, dates := aligned(a, b)
	if !dates {
		return seconds(x, y)
	}
	months := monthsBetween(x, y)
	x = x.Add(Duration{Months: months}, 1)
	days := daysBetween(x, y)
	x = x.Add(Duration{Days: days}, 1)
	d := seconds(x, y)
	d.Months, d.Days = months, days
	return d
}

// InMonths is the number of whole months from a to b.
func InMonths(a, b Instant) Duration {
	x, y, dates := aligned(a, b)
	if !dates {
		return Duration{}
	}
	return Duration{Months: monthsBetween(x, y)}
}

// InDays is the number of whole days from a to b.
func InDays(a, b Instant) Duration {
	x, y, dates := aligned(a, b)
	if !dates {
		return Duration{}
	}
	return Duration{Days: daysBetween(x, y)}
}

// InSeconds is the time from a to b in seconds.
func InSeconds(a, b Instant) Duration {
	x, y, _ := aligned(a, b)
	return seconds(x, y)
}

func seconds(a, b Instant) Duration {
	x, xNanos := a.epoch()
	y, yNanos := b.epoch()
	return normal(0, 0, y-x, yNanos-xNanos)
}

// monthsBetween counts months that do not lead beyond b.
func monthsBetween(a, b Instant) int64 {
	from, to := civil(a.Day), civil(b.Day)
	months := int64(to.Year()-from.Year())*12 + int64(to.Month()) - int64(from.Month())
	if months > 0 && to.Day() < from.Day() { // 31 January to 29 February is no whole month
		return months - 1
	}
	return towards(a, b, months, func(n int64) Duration { return Duration{Months: n} })
}

func daysBetween(a, b Instant) int64 {
	return towards(a, b, b.Day-a.Day, func(n int64) Duration { return Duration{Days: n} })
}

// towards takes one off n if n units lead from a beyond b.
func towards(a, b Instant, n int64, unit func(int64) Duration) int64 {
	at := Compare(withoutZone(a.Add(unit(n), 1)), withoutZone(b))
	switch {
	case n > 0 && at > 0:
		return n - 1
	case n < 0 && at < 0:
		return n + 1
	}
	return n
}

// withoutZone leaves only the moment for Compare.
func withoutZone(i Instant) Instant {
	s, nanos := i.epoch()
	day := floorDiv(s, daySeconds)
	return Instant{Kind: DateTime, Day: day, Nano: (s-day*daySeconds)*second + nanos}
}
