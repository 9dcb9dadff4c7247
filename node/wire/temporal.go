package wire

import (
	"fmt"
	"time"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/query/temporal"
	"github.com/codegraphdb/codegraph/query/value"
)

// stored turns values of properties into those that Cypher computes with.
var stored = &value.Env{Zones: time.LoadLocation}

// temporalValue converts dates, times and durations; nil for others.
func temporalValue(v any) *queryv1.TemporalValue {
	switch v := stored.Load(v).(type) {
	case temporal.Duration:
		return &queryv1.TemporalValue{Kind: &queryv1.TemporalValue_Duration{Duration: v.String()}}
	case temporal.Instant:
		out, text := &queryv1.TemporalValue{}, v.String()
		switch v.Kind {
		case temporal.Date:
			out.Kind = &queryv1.TemporalValue_Date{Date: text}
		case temporal.Time:
			out.Kind = &queryv1.TemporalValue_Time{Time: text}
		case temporal.LocalTime:
			out.Kind = &queryv1.TemporalValue_LocalTime{LocalTime: text}
		case temporal.DateTime:
			out.Kind = &queryv1.TemporalValue_DateTime{DateTime: text}
		case temporal.LocalDateTime:
			out.Kind = &queryv1.TemporalValue_LocalDateTime{LocalDateTime: text}
		}
		return out
	}
	return nil
}

// Property returns a date, a time or a duration as it is stored.
func Property(t *queryv1.TemporalValue) (any, error) {
	v, err := ParseTemporal(t)
	if err != nil {
		return nil, err
	}
	return value.Store(v), nil
}

// ParseTemporal reads a date, a time or a duration.
func ParseTemporal(t *queryv1.TemporalValue) (any, error) {
	parse := func(k temporal.Kind, text string) (any, error) {
		return temporal.Parse(k, text, time.LoadLocation)
	}
	switch k := t.GetKind().(type) {
	case *queryv1.TemporalValue_Date:
		return parse(temporal.Date, k.Date)
	case *queryv1.TemporalValue_Time:
		return parse(temporal.Time, k.Time)
	case *queryv1.TemporalValue_LocalTime:
		return parse(temporal.LocalTime, k.LocalTime)
	case *queryv1.TemporalValue_DateTime:
		return parse(temporal.DateTime, k.DateTime)
	case *queryv1.TemporalValue_LocalDateTime:
		return parse(temporal.LocalDateTime, k.LocalDateTime)
	case *queryv1.TemporalValue_Duration:
		return temporal.ParseDuration(k.Duration)
	}
	return nil, fmt.Errorf("a date, time or duration value is empty")
}
