package value

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/temporal"
)

// call is one call of a function or aggregate, and what it gives.
type call struct {
	name string
	args l
	want any // a Detail for an error
}

func calls() []call {
	a := &Vertex{ID: graph.VertexID{15: 1}, Labels: []string{"A", "B"},
		Properties: m{"k": "v", "a": true}}
	b := &Vertex{ID: graph.VertexID{15: 2}, Deleted: true}
	e := &Edge{Type: "T", From: a, To: b}
	p := &Path{Vertices: []*Vertex{a, b}, Edges: []*Edge{e}}
	list := l{int64(1), "b", nil}
	id := strings.Repeat("0", 30)
	return []call{
		{"coalesce", l{nil, int64(2), int64(3)}, int64(2)}, {"coalesce", l{nil}, nil},
		{"elementId", l{a}, id + "01"}, {"id", l{a}, id + "01"},
		{"elementId", l{e}, id + "01:T:" + id + "02"},
		{"elementId", l{&Edge{ID: graph.EdgeID{15: 3}, Type: "T", From: a, To: b}},
			id + "01:T:" + id + "02:" + id + "03"},
		{"elementId", l{int64(1)}, InvalidArgumentValue},
		{"labels", l{a}, l{"A", "B"}}, {"labels", l{b}, DeletedEntityAccess},
		{"labels", l{e}, InvalidArgumentValue},
		{"properties", l{a}, m{"k": "v", "a": true}}, {"properties", l{e}, m{}},
		{"properties", l{"a"}, InvalidArgumentValue},
		{"keys", l{a}, l{"a", "k"}}, {"keys", l{m{"x": nil}}, l{"x"}}, {"keys", l{nil}, nil},
		{"type", l{e}, "T"}, {"type", l{int64(0)}, InvalidArgumentValue}, {"startNode", l{e}, a},
		{"endNode", l{e}, b}, {"nodes", l{p}, l{a, b}}, {"relationships", l{p}, l{e}},
		{"length", l{p}, int64(1)}, {"length", l{list}, InvalidArgumentValue},
		{"exists", l{nil}, false}, {"exists", l{"a"}, true},
		{"range", l{int64(0), int64(7), int64(3)}, l{int64(0), int64(3), int64(6)}},
		{"range", l{int64(2), int64(0)}, l{}},
		{"range", l{int64(2), int64(1), int64(-1)}, l{int64(2), int64(1)}},
		{"range", l{int64(math.MaxInt64 - 1), int64(math.MaxInt64)},
			l{int64(math.MaxInt64 - 1), int64(math.MaxInt64)}},
		{"range", l{int64(0), int64(1), int64(0)}, NumberOutOfRange},
		{"range", l{int64(0), int64(100)}, NumberOutOfRange}, // MaxItems is 50
		{"range", l{0.0, int64(1)}, InvalidArgumentType},
		{"size", l{list}, int64(3)}, {"size", l{"äö"}, int64(2)},
		{"size", l{p}, InvalidArgumentValue},
		{"reverse", l{list}, l{nil, "b", int64(1)}}, {"reverse", l{"aö"}, "öa"},
		{"head", l{list}, int64(1)}, {"head", l{l{}}, nil}, {"last", l{l{"a", "b"}}, "b"},
		{"tail", l{list}, l{"b", nil}}, {"tail", l{l{}}, l{}},
		{"toLower", l{"ÄB"}, "äb"}, {"toUpper", l{"äb"}, "ÄB"},
		{"toUpper", l{int64(1)}, InvalidArgumentValue},
		{"trim", l{" a "}, "a"}, {"ltrim", l{" a "}, "a "},
		{"rtrim", l{" a "}, " a"},
		{"split", l{"a,b", ","}, l{"a", "b"}}, {"split", l{"a", nil}, nil},
		{"replace", l{"aba", "a", "c"}, "cbc"},
		{"left", l{"äbc", int64(2)}, "äb"}, {"right", l{"abc", int64(2)}, "bc"},
		{"right", l{"abc", int64(9)}, "abc"}, {"left", l{"abc", int64(-1)}, NumberOutOfRange},
		{"substring", l{"abcd", int64(1)}, "bcd"}, {"substring", l{"abcd", int64(1), int64(2)}, "bc"},
		{"substring", l{"abcd", int64(9)}, ""},
		{"toString", l{1.0}, "1.0"}, {"toString", l{l{}}, InvalidArgumentValue},
		{"toBoolean", l{"TRUE"}, true}, {"toBoolean", l{"tru"}, nil},
		{"toBoolean", l{1.0}, InvalidArgumentValue},
		{"toInteger", l{"2.9"}, int64(2)}, {"toInteger", l{-2.9}, int64(-2)}, {"toInteger", l{"x"}, nil},
		{"toInteger", l{1e300}, nil}, {"toInteger", l{true}, int64(1)},
		{"toFloat", l{int64(2)}, 2.0}, {"toFloat", l{"x"}, nil},
		{"toFloat", l{l{}}, InvalidArgumentValue},
		{"abs", l{int64(-2)}, int64(2)}, {"abs", l{-2.5}, 2.5},
		{"abs", l{int64(math.MinInt64)}, IntegerOverflow},
		{"sign", l{-2.5}, int64(-1)}, {"sign", l{int64(0)}, int64(0)},
		{"sign", l{"a"}, InvalidArgumentValue},
		{"rand", nil, 0.25}, {"timestamp", nil, int64(1000)}, {"pi", nil, math.Pi}, {"e", nil, math.E},
		{"ceil", l{1.2}, 2.0}, {"floor", l{int64(1)}, 1.0},
		{"round", l{-1.5}, -1.0}, {"round", l{2.5}, 3.0},
		{"round", l{0.49999999999999994}, 0.0}, {"round", l{1.005, int64(1)}, 1.0},
		{"round", l{-1.25, int64(1)}, -1.3}, {"round", l{-1.25, int64(1), "DOWN"}, -1.2},
		{"round", l{1.25, int64(1), "HALF_EVEN"}, 1.2},
		{"round", l{1.5, int64(0), "UPWARDS"}, InvalidArgumentValue},
		{"randomUUID", nil, "40404040-4040-4040-8040-404040404040"},
		{"sqrt", l{int64(9)}, 3.0}, {"sqrt", l{-1.0}, math.NaN()},
		{"exp", l{0.0}, 1.0}, {"log", l{1.0}, 0.0}, {"log10", l{100.0}, 2.0},
		{"sin", l{0.0}, 0.0}, {"cos", l{0.0}, 1.0}, {"tan", l{0.0}, 0.0}, {"cot", l{0.0}, math.Inf(1)},
		{"asin", l{0.0}, 0.0}, {"acos", l{1.0}, 0.0}, {"atan", l{0.0}, 0.0},
		{"atan2", l{0.0, 1.0}, 0.0}, {"atan2", l{0.0, "a"}, InvalidArgumentValue},
		{"degrees", l{math.Pi}, 180.0}, {"radians", l{180.0}, math.Pi}, {"haversin", l{math.Pi}, 1.0},
	}
}

func timeCalls() []call {
	day := must(temporal.Parse(temporal.Date, "1984-10-11", time.LoadLocation))
	noon := must(temporal.Parse(temporal.LocalTime, "12:00", time.LoadLocation))
	later := must(temporal.Parse(temporal.Date, "1985-12-11", time.LoadLocation))
	out := []call{
		{"datetime.fromepoch", l{int64(-1), int64(1)}, "1969-12-31T23:59:59.000000001Z"},
		{"datetime.fromepochmillis", l{int64(-1)}, "1969-12-31T23:59:59.999Z"},
		{"duration", l{"P1D"}, "P1D"}, {"duration", l{m{"days": 1.5}}, "P1DT12H"},
		{"duration", l{m{"moons": 1.5}}, InvalidArgumentValue},
		{"duration", l{true}, InvalidArgumentValue},
		{"duration.between", l{day, later}, "P1Y2M"}, {"duration.inMonths", l{day, later}, "P1Y2M"},
		{"duration.inDays", l{day, later}, "P426D"}, {"duration.inSeconds", l{later, day}, "PT-10224H"},
		{"duration.between", l{day, "x"}, InvalidArgumentType},
		{"date", l{m{"year": int64(1984)}}, "1984-01-01"}, {"date", l{"x"}, InvalidArgumentValue},
		{"date", l{noon}, InvalidArgumentValue}, {"date", l{int64(1)}, InvalidArgumentValue},
		{"datetime", l{day}, "1984-10-11T00:00Z"}, {"localdatetime", l{"1984"}, "1984-01-01T00:00"},
		{"time", l{noon}, "12:00Z"}, {"localtime", l{}, "00:00:01"}, {"date", l{}, "1970-01-01"},
		{"date.truncate", l{"year", day, m{"day": int64(2)}}, "1984-01-02"},
		{"date.truncate", l{"eon", day}, InvalidArgumentValue},
		{"datetime.truncate", l{"month", day}, "1984-10-01T00:00Z"},
		{"localdatetime.truncate", l{"month", day}, "1984-10-01T00:00"},
		{"time.truncate", l{"hour"}, "00:00Z"}, {"localtime.truncate", l{"second"}, "00:00:01"},
	}
	for name, want := range map[string]string{"date": "1970-01-01", "time": "05:00:01+05:00",
		"localtime": "05:00:01", "localdatetime": "1970-01-01T05:00:01",
		"datetime": "1970-01-01T05:00:01+05:00"} {
		for _, clock := range []string{".transaction", ".statement", ".realtime"} {
			out = append(out, call{name + clock, l{"+05:00"}, want})
		}
	}
	return out
}

func must(i temporal.Instant, err error) temporal.Instant {
	if err != nil {
		panic(err)
	}
	return i
}

func neo4jCalls() []call {
	mixed := l{"1", 2.5, true, l{}, nil}
	return []call{
		{"btrim", l{"xyaxy", "yx"}, "a"}, {"lower", l{"Ä"}, "ä"}, {"upper", l{"ä"}, "Ä"},
		{"char_length", l{"äö"}, int64(2)}, {"character_length", l{l{}}, InvalidArgumentValue},
		{"isEmpty", l{m{}}, true}, {"isEmpty", l{int64(0)}, InvalidArgumentValue},
		{"isNaN", l{math.NaN()}, true}, {"normalize", l{"\u212B"}, "\u00C5"},
		{"normalize", l{"a", "NF"}, InvalidArgumentValue}, {"nullIf", l{int64(1), 1.0}, nil},
		{"valueType", l{l{nil, "a"}}, "LIST<STRING> NOT NULL"},
		{"toBooleanOrNull", l{1.5}, nil}, {"toFloatOrNull", l{true}, nil},
		{"toIntegerOrNull", l{l{}}, nil}, {"toStringOrNull", l{1e7}, "1.0E7"},
		{"toBooleanList", l{mixed}, l{nil, nil, true, nil, nil}},
		{"toFloatList", l{mixed}, l{1.0, 2.5, nil, nil, nil}},
		{"toIntegerList", l{mixed}, l{int64(1), int64(2), int64(1), nil, nil}},
		{"toStringList", l{mixed}, l{"1", "2.5", "true", nil, nil}},
	}
}

// Every function has a case; a new one without fails here.
func TestFunctions(t *testing.T) {
	env := &Env{Random: func() float64 { return 0.25 }, Now: func() int64 { return 1000 },
		MaxItems: 50, Zones: time.LoadLocation}
	missing := FunctionNames()
	for _, c := range slices.Concat(calls(), timeCalls(), neo4jCalls()) {
		f := FindFunction(strings.ToUpper(c.name))
		if f == nil || f.Name != c.name {
			t.Errorf("%s is not found", c.name)
			continue
		}
		missing = slices.DeleteFunc(missing, func(n string) bool { return n == c.name })
		if len(c.args) < f.Min || len(c.args) > f.Max {
			t.Errorf("%s does not take %d arguments", c.name, len(c.args))
		}
		got, err := f.Call(env, c.args)
		is(t, c.name+Text(c.args), got, err, c.want)
	}
	if len(missing) > 0 {
		t.Errorf("no case for %s", missing)
	}
}

// rowsFor gives arguments with nulls and repetitions.
func rowsFor(f *AggregateFunction) [][]any {
	var rows [][]any
	values := l{int64(4), nil, int64(1), int64(4), 2.5, int64(7), nil, int64(1)}
	for _, v := range values {
		args := l{v}
		if f.Max == 2 {
			args = append(args, 0.5)
		}
		rows = append(rows, args)
	}
	return rows
}

func TestAggregates(t *testing.T) {
	want := map[string][2]any{ // over all values, over distinct ones
		"count": {int64(6), int64(4)},
		"sum":   {19.5, 14.5},
		"avg":   {3.25, 3.625},
		"min":   {int64(1), int64(1)},
		"max":   {int64(7), int64(7)},
		"collect": {l{int64(4), int64(1), int64(4), 2.5, int64(7), int64(1)},
			l{int64(4), int64(1), 2.5, int64(7)}},
		"stDevP":         {2.076656, 2.21853},
		"stDev":          {2.274863, 2.561738},
		"percentileCont": {3.25, 3.25},
		"percentileDisc": {2.5, 2.5},
	}
	if len(want) != len(AggregateNames()) {
		t.Errorf("cases for %d of %s", len(want), AggregateNames())
	}
	for name, results := range want {
		f := FindAggregate(name)
		rows := rowsFor(f)
		for i, distinct := range []bool{false, true} {
			a := f.New(distinct)
			for _, r := range rows {
				if err := a.Add(r); err != nil {
					t.Fatal(err)
				}
			}
			got, err := a.Result()
			if x, ok := got.(float64); ok {
				got = math.Round(x*1e6) / 1e6
			}
			is(t, name, got, err, results[i])
		}
	}
}

func TestEmptyAggregates(t *testing.T) {
	for name, want := range map[string]any{
		"count": int64(0), "sum": int64(0), "avg": nil, "min": nil, "max": nil, "collect": l{},
		"stDev": 0.0, "stDevP": 0.0, "percentileCont": nil, "percentileDisc": nil,
	} {
		got, err := FindAggregate(name).New(false).Result()
		is(t, name, got, err, want)
	}
}

func TestAggregateErrors(t *testing.T) {
	for _, c := range []call{
		{"sum", l{"a"}, InvalidArgumentValue}, {"avg", l{"a"}, InvalidArgumentValue},
		{"stDev", l{true}, InvalidArgumentValue}, {"percentileCont", l{"a", 0.5}, InvalidArgumentValue},
		{"percentileDisc", l{int64(1), 1.1}, NumberOutOfRange},
		{"percentileDisc", l{int64(1), math.NaN()}, NumberOutOfRange},
		{"percentileDisc", l{int64(1), nil}, InvalidArgumentValue},
	} {
		is(t, c.name, nil, FindAggregate(c.name).New(false).Add(c.args), c.want)
	}
	total := FindAggregate("sum").New(false)
	if err := total.Add(l{int64(math.MaxInt64)}); err != nil {
		t.Fatal(err)
	}
	is(t, "a sum that does not fit", nil, total.Add(l{int64(1)}), IntegerOverflow)
}
