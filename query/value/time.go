package value

import "github.com/codegraphdb/codegraph/query/temporal"

// calculateTime is a op b for dates, times and durations; ok is false where there is no such thing.
func calculateTime(op string, a, b any) (result any, ok bool, err error) {
	x, isDuration := a.(temporal.Duration)
	y, alsoDuration := b.(temporal.Duration)
	sign := map[string]int64{"+": 1, "-": -1}[op]
	switch {
	case isDuration && alsoDuration && sign != 0:
		return x.Plus(y, sign), true, nil
	case alsoDuration && sign != 0:
		i, ok := a.(temporal.Instant)
		return i.Add(y, sign), ok, nil
	case isDuration && op == "+":
		i, ok := b.(temporal.Instant)
		return i.Add(x, 1), ok, nil
	case isDuration && isNumber(b) && op == "*":
		return scaled(x.Times(b))
	case isDuration && isNumber(b) && op == "/":
		return scaled(x.Over(b))
	case alsoDuration && isNumber(a) && op == "*":
		return scaled(y.Times(a))
	}
	return nil, false, nil
}

func scaled(out temporal.Duration, err error) (any, bool, error) {
	if err != nil {
		return nil, false, badTime(err)
	}
	return out, true, nil
}

// badTime is the error for what is no date, time or duration.
func badTime(err error) error { return Errorf(ArgumentError, InvalidArgumentValue, "%v", err) }
