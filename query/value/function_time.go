package value

import (
	"time"

	"github.com/codegraphdb/codegraph/query/temporal"
)

// timeFunctions are those of dates, times and durations.
func timeFunctions() []Function {
	out := []Function{
		{Name: "datetime.fromepoch", Min: 2, Max: 2, call: fromEpoch(time.Second)},
		{Name: "datetime.fromepochmillis", Min: 1, Max: 1, call: fromEpoch(time.Millisecond)},
		{Name: "duration", Min: 1, Max: 1, call: makeDuration},
		{Name: "duration.between", Min: 2, Max: 2, call: between(temporal.Between)},
		{Name: "duration.inMonths", Min: 2, Max: 2, call: between(temporal.InMonths)},
		{Name: "duration.inDays", Min: 2, Max: 2, call: between(temporal.InDays)},
		{Name: "duration.inSeconds", Min: 2, Max: 2, call: between(temporal.InSeconds)},
	}
	for k, name := range map[temporal.Kind]string{
		temporal.DateTime: "datetime", temporal.LocalDateTime: "localdatetime", temporal.Date: "date",
		temporal.Time: "time", temporal.LocalTime: "localtime",
	} {
		out = append(out, Function{Name: name, Max: 1, call: makeInstant(k)},
			Function{Name: name + ".truncate", Min: 1, Max: 3, call: truncate(k)})
		// A query has one time from its first row to its last, whichever of these it asks.
		for _, clock := range []string{".transaction", ".statement", ".realtime"} {
			out = append(out, Function{Name: name + clock, Max: 1, call: currentIn(k)})
		}
	}
	return out
}

func now(env *Env) time.Time { return time.UnixMilli(env.Now()).UTC() }

// currentIn gives the time of the query, in the time zone that the argument names.
func currentIn(k temporal.Kind) func(*Env, []any) (any, error) {
	return func(env *Env, args []any) (any, error) {
		if len(args) == 0 {
			return temporal.New(k, now(env)), nil
		}
		i := temporal.New(temporal.DateTime, now(env))
		m := map[string]any{"datetime": i, "timezone": args[0]}
		if options, ok := args[0].(map[string]any); ok {
			m["timezone"] = options["timezone"]
		}
		return checkedTime(temporal.FromMap(k, m, env.Zones))
	}
}

func makeInstant(k temporal.Kind) func(*Env, []any) (any, error) {
	return func(env *Env, args []any) (any, error) {
		if len(args) == 0 {
			return temporal.New(k, now(env)), nil
		}
		switch v := args[0].(type) {
		case string:
			return checkedTime(temporal.Parse(k, v, env.Zones))
		case map[string]any:
			if zone, ok := v["timezone"]; ok && len(v) == 1 {
				return currentIn(k)(env, []any{zone})
			}
			return checkedTime(temporal.FromMap(k, v, env.Zones))
		case temporal.Instant:
			return checkedTime(temporal.FromMap(k, map[string]any{"datetime": v}, env.Zones))
		}
		return nil, Errorf(TypeError, InvalidArgumentValue,
			"a date or time is built from a string, a map or another temporal value, not %s",
			describe(args[0]))
	}
}

func checkedTime(i temporal.Instant, err error) (any, error) {
	if err != nil {
		return nil, badTime(err)
	}
	return i, nil
}

// truncate takes a unit, an instant and a map of parts to set; the last two may be left out.
func truncate(k temporal.Kind) func(*Env, []any) (any, error) {
	return func(env *Env, args []any) (any, error) {
		unit, ok := args[0].(string)
		i := temporal.New(temporal.DateTime, now(env))
		if ok && len(args) > 1 {
			i, ok = args[1].(temporal.Instant)
		}
		var parts map[string]any
		if ok && len(args) > 2 {
			parts, ok = args[2].(map[string]any)
		}
		if !ok {
			return nil, Errorf(TypeError, InvalidArgumentValue,
				"truncate takes a unit, a date or time, and a map of the parts to set")
		}
		return checkedTime(temporal.Truncate(k, unit, i, parts, env.Zones))
	}
}

// fromEpoch takes a number of units since 1970 and, if there is another argument, nanoseconds.
func fromEpoch(unit time.Duration) func(*Env, []any) (any, error) {
	return func(_ *Env, args []any) (any, error) {
		var n [2]int64
		for i, a := range args {
			v, ok := a.(int64)
			if !ok {
				return nil, badArgument("datetime.fromepoch", a, "integers")
			}
			n[i] = v
		}
		perSecond := int64(time.Second / unit)
		rest := n[0]%perSecond*int64(unit) + n[1]
		return temporal.New(temporal.DateTime, time.Unix(n[0]/perSecond, rest).UTC()), nil
	}
}

func makeDuration(_ *Env, args []any) (any, error) {
	var d temporal.Duration
	var err error
	switch v := args[0].(type) {
	case string:
		d, err = temporal.ParseDuration(v)
	case map[string]any:
		d, err = temporal.DurationFromMap(v)
	case temporal.Duration:
		return v, nil
	default:
		return nil, badArgument("duration", v, "a string or a map")
	}
	if err != nil {
		return nil, badTime(err)
	}
	return d, nil
}

func between(f func(a, b temporal.Instant) temporal.Duration) func(*Env, []any) (any, error) {
	return func(_ *Env, args []any) (any, error) {
		a, ok := args[0].(temporal.Instant)
		b, also := args[1].(temporal.Instant)
		if !ok || !also {
			return nil, badOperand("the duration between", args...)
		}
		return f(a, b), nil
	}
}
