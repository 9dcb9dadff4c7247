package temporal

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const yearForm = `([+-]\d{4,9}|\d{4})`

// dateForms are the ways to write a date; the names say what the groups after the year are.
var dateForms = []struct {
	form  *regexp.Regexp
	names []string
}{
	{regexp.MustCompile(`^` + yearForm + `-(\d\d)-(\d\d)$`), []string{"month", "day"}},
	{regexp.MustCompile(`^` + yearForm + `(\d\d)(\d\d)$`), []string{"month", "day"}},
	{regexp.MustCompile(`^` + yearForm + `-(\d\d)$`), []string{"month"}},
	{regexp.MustCompile(`^` + yearForm + `(\d\d)$`), []string{"month"}},
	{regexp.MustCompile(`^` + yearForm + `-?W(\d\d)-?(\d)$`), []string{"week", "dayOfWeek"}},
	{regexp.MustCompile(`^` + yearForm + `-?W(\d\d)$`), []string{"week"}},
	{regexp.MustCompile(`^` + yearForm + `-?Q(\d)-?(\d\d)$`), []string{"quarter", "dayOfQuarter"}},
	{regexp.MustCompile(`^` + yearForm + `-?(\d\d\d)$`), []string{"ordinalDay"}},
	{regexp.MustCompile(`^` + yearForm + `$`), nil},
}

func parseDate(text string) (int64, error) {
	for _, f := range dateForms {
		groups := f.form.FindStringSubmatch(text)
		if groups == nil {
			continue
		}
		m := parts{}
		for i, name := range append([]string{"year"}, f.names...) {
			n, err := strconv.ParseInt(groups[i+1], 10, 64)
			if err != nil {
				return 0, err
			}
			m[name] = n
		}
		return dateOf(m, nil)
	}
	return 0, fmt.Errorf("invalid date %q; write it as 1984-10-11", text)
}

var (
	timeForm   = regexp.MustCompile(`^(\d\d)(?::?(\d\d)(?::?(\d\d)(?:[.,](\d{1,9}))?)?)?$`)
	offsetForm = regexp.MustCompile(`^([+-])(\d\d)(?::?(\d\d)(?::?(\d\d))?)?$`)
)

func parseTime(text string) (int64, error) {
	groups := timeForm.FindStringSubmatch(text)
	if groups == nil {
		return 0, fmt.Errorf("invalid time %q; write it as 12:31:14.645", text)
	}
	m := parts{}
	for i, name := range []string{"hour", "minute", "second"} {
		n, _ := strconv.ParseInt("0"+groups[i+1], 10, 64)
		m[name] = n
	}
	nano, err := timeOf(m, 0)
	return nano + fraction(groups[4]), err
}

// fraction reads the digits after a decimal point as nanoseconds.
func fraction(digits string) int64 {
	n, _ := strconv.ParseInt((digits + "000000000")[:9], 10, 64)
	return n
}

// parseZone reads an offset from UTC, or asks for a zone by its name.
func parseZone(text string, zones Zones) (*time.Location, error) {
	if text == "Z" || text == "z" {
		return time.UTC, nil
	}
	groups := offsetForm.FindStringSubmatch(text)
	if groups == nil {
		zone, err := zones(text)
		if err != nil || text == "" {
			return nil, fmt.Errorf("unknown time zone %q; write +01:00 or Europe/Stockholm", text)
		}
		return zone, nil
	}
	offset := 0
	for i, unit := range []int{3600, 60, 1} {
		n, _ := strconv.Atoi("0" + groups[i+2])
		offset += n * unit
	}
	if offset > 18*3600 {
		return nil, fmt.Errorf("the offset %s is more than 18 hours", text)
	}
	if groups[1] == "-" {
		offset = -offset
	}
	return time.FixedZone("", offset), nil
}

// zoneStart finds where the time ends and the zone begins.
var zoneStart = regexp.MustCompile(`[Zz+\-\[]`)

// Parse reads an Instant as String writes it, and in the other forms of ISO 8601.
func Parse(k Kind, text string, zones Zones) (Instant, error) {
	out := Instant{Kind: k}
	date, clock, both := strings.Cut(text, "T")
	var err error
	switch {
	case !k.hasDate():
		clock = text
	case !k.hasTime() && both:
		return out, fmt.Errorf("%q has more than a date", text)
	default:
		if out.Day, err = parseDate(date); err != nil {
			return out, err
		}
	}
	if !k.hasTime() || clock == "" && k.hasDate() {
		return out, nil
	}
	zone := ""
	if at := zoneStart.FindStringIndex(clock); at != nil && k.hasOffset() {
		clock, zone = clock[:at[0]], clock[at[0]:]
	}
	if out.Nano, err = parseTime(clock); err != nil || !k.hasOffset() {
		return out, err
	}
	location := time.UTC
	out.Offset = noOffset
	if offset, name, ok := strings.Cut(strings.TrimSuffix(zone, "]"), "["); ok {
		if fixed, err := parseZone(offset, zones); err == nil { // it chooses among repeated hours
			out.Offset = New(Time, time.Unix(0, 0).In(fixed)).Offset
		}
		zone = name // the name says more than the offset before it
	}
	if zone != "" {
		if location, err = parseZone(zone, zones); err != nil {
			return out, err
		}
	}
	out.Kind = DateTime
	return out.in(location).as(k), nil
}
