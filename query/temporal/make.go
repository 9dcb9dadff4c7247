package temporal

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// parts is a map of Cypher that names parts of a date or a time.
type parts map[string]any

var partNames = strings.Fields(`year quarter month week day ordinalDay dayOfWeek dayOfQuarter hour
	minute second millisecond microsecond nanosecond timezone date time datetime epochSeconds
	epochMillis`)

func (m parts) has(name string) bool {
	_, ok := m[name]
	return ok && name != ""
}

// read writes a part into n, if the map has it.
func (m parts) read(name string, n *int64) error {
	v, ok := m[name]
	if !ok {
		return nil
	}
	i, isInt := v.(int64)
	if !isInt {
		return fmt.Errorf("%s must be an integer", name)
	}
	*n = i
	return nil
}

// other reads a part that is another Instant, for example date: d.
func (m parts) other(name string) (*Instant, error) {
	v, ok := m[name]
	if !ok {
		return nil, nil
	}
	i, isInstant := v.(Instant)
	if !isInstant {
		return nil, fmt.Errorf("%s must be a date or a time", name)
	}
	return &i, nil
}

// FromMap makes an Instant of the parts in m. Other instants under date, time or datetime give the
// parts that m does not name itself.
func FromMap(k Kind, m map[string]any, zones Zones) (Instant, error) {
	all := parts{}
	for _, name := range slices.Sorted(maps.Keys(m)) {
		if all[fieldName(name)] = m[name]; !slices.Contains(partNames, fieldName(name)) {
			return Instant{}, fmt.Errorf("a date or time has no part %q", name)
		}
	}
	all, err := all.fromEpoch()
	if err != nil {
		return Instant{}, err
	}
	s := selection{kind: k, parts: all}
	if err := s.bases(zones); err != nil {
		return Instant{}, err
	}
	return s.make()
}

// fromEpoch turns epochSeconds and epochMillis into the part datetime.
func (m parts) fromEpoch() (parts, error) {
	if !m.has("epochSeconds") && !m.has("epochMillis") {
		return m, nil
	}
	var seconds, millis int64
	if err := errors.Join(m.read("epochSeconds", &seconds),
		m.read("epochMillis", &millis)); err != nil {
		return nil, err
	}
	const most = 31556889832780799 // the end of the year 999,999,999
	if seconds > most || seconds < -most || m.has("epochSeconds") && m.has("epochMillis") {
		return nil, errors.New("give either epochSeconds or epochMillis, within a billion years")
	}
	m = maps.Clone(m)
	m["datetime"] = New(DateTime, time.Unix(seconds+millis/1000, millis%1000*1e6).UTC())
	return m, nil
}

// selection is an Instant in the making.
type selection struct {
	kind  Kind
	parts parts
	date  *Instant       // where the date comes from, nil if nowhere
	time  *Instant       // where the time and its zone come from, nil if nowhere
	zone  *time.Location // the zone that is asked for, nil if none is
}

func (s *selection) bases(zones Zones) error {
	both, err := s.parts.other("datetime")
	if err != nil {
		return err
	}
	if s.date, err = s.parts.other("date"); err != nil {
		return err
	}
	if s.time, err = s.parts.other("time"); err != nil {
		return err
	}
	if text, ok := s.parts["timezone"]; ok {
		name, _ := text.(string)
		if s.zone, err = parseZone(name, zones); err != nil {
			return err
		}
	}
	if both != nil {
		if s.zone != nil && both.Kind.hasOffset() { // the same moment, seen in another zone
			*both = New(DateTime, both.moment().In(s.zone))
		}
		s.time = both
		if both.Kind.hasDate() {
			s.date = both
		}
	}
	return nil
}

func (s *selection) make() (Instant, error) {
	out := Instant{Kind: s.kind, Offset: noOffset}
	var err error
	if s.kind.hasDate() {
		var base *int64
		if s.date != nil {
			base = &s.date.Day
		}
		if out.Day, err = dateOf(s.parts, base); err != nil {
			return out, err
		}
	}
	zone := time.UTC
	if s.time != nil {
		out.Nano = s.time.Nano
		if s.time.Kind.hasOffset() {
			zone, out.Offset = s.time.location(), s.time.Offset
		}
		if s.kind == Time { // which has no date that a named zone could need
			zone = time.FixedZone("", int(s.time.Offset))
		}
	}
	if s.zone != nil {
		if s.time != nil && s.time.Kind.hasOffset() && s.kind.hasOffset() {
			// The time is the same moment in the other zone; the date stays.
			there := Instant{Kind: DateTime, Day: out.Day, Nano: out.Nano, Offset: out.Offset}.in(zone)
			moved := New(DateTime, there.moment().In(s.zone))
			out.Nano, out.Offset = moved.Nano, moved.Offset
		}
		zone = s.zone
	}
	if s.kind.hasTime() {
		if out.Nano, err = timeOf(s.parts, out.Nano); err != nil {
			return out, err
		}
	}
	if s.kind.hasOffset() {
		out.Kind = DateTime
		out = out.in(zone)
	}
	return out.as(s.kind), nil
}

// timeOf replaces the parts of a time that m names.
func timeOf(m parts, base int64) (int64, error) {
	total := int64(0)
	for _, p := range []struct {
		name string
		unit int64 // nanoseconds
		size int64 // how many there are in the next unit
	}{
		{"hour", int64(time.Hour), 24}, {"minute", int64(time.Minute), 60}, {"second", second, 60},
		{"millisecond", int64(time.Millisecond), 1000},
		{"microsecond", int64(time.Microsecond), 1000}, {"nanosecond", 1, 1000},
	} {
		n := base / p.unit % p.size
		if err := m.read(p.name, &n); err != nil {
			return 0, err
		}
		limit := p.size
		if p.unit < second { // 1500 microseconds are one way to write a millisecond and a half
			limit = second / p.unit
		}
		if n < 0 || n >= limit {
			return 0, fmt.Errorf("%s is %d, and must be from 0 to %d", p.name, n, limit-1)
		}
		total += n * p.unit
	}
	return total, nil
}

// truncated gives the start of the unit of time that a day and a time lie in.
func truncated(unit string, day, nano int64) (int64, int64, error) {
	for name, length := range map[string]time.Duration{"hour": time.Hour, "minute": time.Minute,
		"second": time.Second, "millisecond": time.Millisecond, "microsecond": time.Microsecond} {
		if unit == name {
			return day, nano - nano%int64(length), nil
		}
	}
	year := int64(civil(day).Year())
	weekYear, _ := dateField(day, "weekYear")
	month := int64(civil(day).Month())
	starts := map[string]int64{
		"millennium": ymd(year-year%1000, 1, 1), "century": ymd(year-year%100, 1, 1),
		"decade": ymd(year-year%10, 1, 1), "year": ymd(year, 1, 1),
		"weekYear": weekStart(weekYear, 1), "quarter": quarterStart(year, quarterOf(day)),
		"month": ymd(year, month, 1), "week": day - weekDay(day) + 1, "day": day,
	}
	start, ok := starts[unit]
	if !ok {
		return 0, 0, fmt.Errorf("unknown unit %q", unit)
	}
	return start, 0, nil
}

// Truncate goes back to the start of a unit and then sets the parts in m. A zone in m replaces the
// one of i; the local time stays.
func Truncate(k Kind, unit string, i Instant, m map[string]any, zones Zones) (Instant, error) {
	day, nano, err := truncated(unit, i.Day, i.Nano)
	if err != nil {
		return Instant{}, err
	}
	base := Instant{Kind: LocalDateTime, Day: day, Nano: nano}
	s := selection{kind: k, parts: m, date: &base, time: &base}
	if i.Kind.hasOffset() {
		s.zone = i.location()
	}
	if name, ok := m["timezone"].(string); ok {
		if s.zone, err = parseZone(name, zones); err != nil {
			return Instant{}, err
		}
	}
	return s.make()
}
