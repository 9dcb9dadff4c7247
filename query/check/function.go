package check

import (
	"fmt"
	"slices"
	"strings"
)

// Function is what is known of a function of the language. Names are compared without regard to
// case.
type Function struct {
	Name      string
	Min, Max  int     // number of arguments
	Args      []Kinds // of the first arguments; those beyond are of any kind
	Result    Type
	Aggregate bool
	Random    bool // gives another value at each call

	echoes bool // the result has the type of the argument, of its elements, or is a list of it
}

func fn(name string, least, most int, result Kinds, args ...Kinds) Function {
	return Function{Name: name, Min: least, Max: most, Args: args, Result: a(result)}
}

func aggregate(name string, args int, result Kinds) Function {
	return Function{Name: name, Min: args, Max: args, Result: a(result), Aggregate: true}
}

// listOf makes a function that gives a list of known elements.
func listOf(name string, args int, of, arg Kinds) Function {
	return Function{Name: name, Min: args, Max: args, Args: []Kinds{arg}, Result: Type{List, of}}
}

// anyNumber is the bound of functions that take as many arguments as there are.
const anyNumber = 1 << 20

// functions lists the functions of the language; it is never written. Arguments of conversions,
// and of range, are judged only as the query runs, since the test suite wants it so.
var functions = slices.Concat([]Function{
	fn("abs", 1, 1, Number, Number), fn("ceil", 1, 1, Float, Number),
	fn("floor", 1, 1, Float, Number), fn("round", 1, 3, Float, Number),
	fn("sign", 1, 1, Integer, Number), fn("sqrt", 1, 1, Float, Number),
	fn("exp", 1, 1, Float, Number), fn("log", 1, 1, Float, Number),
	fn("log10", 1, 1, Float, Number), fn("sin", 1, 1, Float, Number),
	fn("cos", 1, 1, Float, Number), fn("tan", 1, 1, Float, Number),
	fn("cot", 1, 1, Float, Number), fn("asin", 1, 1, Float, Number),
	fn("acos", 1, 1, Float, Number), fn("atan", 1, 1, Float, Number),
	fn("atan2", 2, 2, Float, Number, Number), fn("degrees", 1, 1, Float, Number),
	fn("radians", 1, 1, Float, Number), fn("haversin", 1, 1, Float, Number),
	fn("pi", 0, 0, Float), fn("e", 0, 0, Float),

	fn("tolower", 1, 1, String, String), fn("toupper", 1, 1, String, String),
	fn("trim", 1, 1, String, String), fn("ltrim", 1, 2, String, String),
	fn("btrim", 1, 2, String, String), fn("normalize", 1, 2, String, String),
	fn("lower", 1, 1, String, String), fn("upper", 1, 1, String, String),
	fn("char_length", 1, 1, Integer, String), fn("character_length", 1, 1, Integer, String),
	fn("isempty", 1, 1, Boolean, List|Map|String), fn("isnan", 1, 1, Boolean, Number),
	fn("nullif", 2, 2, Any), fn("valuetype", 1, 1, String),
	fn("tobooleanornull", 1, 1, Boolean), fn("tofloatornull", 1, 1, Float),
	fn("tointegerornull", 1, 1, Integer), fn("tostringornull", 1, 1, String),
	listOf("tobooleanlist", 1, Boolean, List), listOf("tofloatlist", 1, Float, List),
	listOf("tointegerlist", 1, Integer, List), listOf("tostringlist", 1, String, List),
	fn("rtrim", 1, 2, String, String), fn("left", 2, 2, String, String),
	fn("right", 2, 2, String, String), fn("substring", 2, 3, String, String),
	fn("replace", 3, 3, String, String), listOf("split", 2, String, String),
	fn("reverse", 1, 1, List|String, List|String), fn("size", 1, 1, Integer, List|String),

	fn("toboolean", 1, 1, Boolean), fn("tofloat", 1, 1, Float),
	fn("tointeger", 1, 1, Integer), fn("tostring", 1, 1, String),
	fn("exists", 1, 1, Boolean), fn("coalesce", 1, anyNumber, Any), fn("range", 2, 3, List),
	fn("timestamp", 0, 0, Integer),

	fn("id", 1, 1, Integer|String, Entity), fn("elementid", 1, 1, String, Entity),
	fn("type", 1, 1, String, Edge), listOf("labels", 1, String, Vertex),
	fn("startnode", 1, 1, Vertex, Edge), fn("endnode", 1, 1, Vertex, Edge),
	fn("properties", 1, 1, Map, Entity|Map), listOf("keys", 1, String, Entity|Map),
	fn("length", 1, 1, Integer, Path), listOf("nodes", 1, Vertex, Path),
	listOf("relationships", 1, Edge, Path),

	aggregate("count", 1, Integer), aggregate("avg", 1, Number|Temporal),
	aggregate("sum", 1, Number|Temporal), aggregate("stdev", 1, Float),
	aggregate("stdevp", 1, Float), aggregate("percentilecont", 2, Float),
	aggregate("percentiledisc", 2, Number),
}, special(), temporal())

// special lists the functions whose result depends on an argument, or on chance.
func special() []Function {
	out := []Function{
		fn("head", 1, 1, Any, List), fn("last", 1, 1, Any, List), fn("tail", 1, 1, List, List),
		aggregate("min", 1, Any), aggregate("max", 1, Any), aggregate("collect", 1, List),
	}
	for i := range out {
		out[i].echoes = true
	}
	random := []Function{fn("rand", 0, 0, Float), fn("randomuuid", 0, 0, String)}
	for i := range random {
		random[i].Random = true
	}
	return append(out, random...)
}

// temporal lists the functions that make dates, times and durations.
func temporal() []Function {
	out := []Function{
		fn("duration", 1, 1, Temporal), fn("datetime.fromepoch", 2, 2, Temporal),
		fn("datetime.fromepochmillis", 1, 1, Temporal),
	}
	for _, name := range []string{"between", "inmonths", "indays", "inseconds"} {
		out = append(out, fn("duration."+name, 2, 2, Temporal))
	}
	for _, name := range []string{"date", "time", "localtime", "datetime", "localdatetime"} {
		out = append(out, fn(name, 0, 1, Temporal), fn(name+".truncate", 1, 3, Temporal))
		for _, clock := range []string{".transaction", ".statement", ".realtime"} {
			out = append(out, fn(name+clock, 0, 1, Temporal))
		}
	}
	return out
}

// functionsByName is functions by name; it is never written after it was made.
var functionsByName = func() map[string]*Function {
	m := make(map[string]*Function, len(functions))
	for i := range functions {
		m[functions[i].Name] = &functions[i]
	}
	return m
}()

// FindFunction finds a function of the language by its name in any case.
func FindFunction(name string) (*Function, bool) {
	f, ok := functionsByName[strings.ToLower(name)]
	return f, ok
}

// FunctionNames lists the functions of the language in lower case.
func FunctionNames() []string {
	out := make([]string, len(functions))
	for i := range functions {
		out[i] = functions[i].Name
	}
	return out
}

// result is the type of a call with arguments of the given types.
func (f *Function) result(args []Type) Type {
	switch {
	case f.Name == "coalesce":
		t := args[0]
		for _, u := range args[1:] {
			t = t.or(u)
		}
		return t
	case !f.echoes:
		return f.Result
	case f.Name == "tail":
		return Type{List, args[0].Of}
	case f.Name == "collect":
		return Type{List, args[0].Is}
	case f.Aggregate:
		return args[0]
	}
	return a(args[0].Of) // head and last
}

// counted says how many arguments are wanted.
func counted(least, most int) string {
	switch {
	case least == most && least == 1:
		return "1 argument"
	case least == most:
		return fmt.Sprintf("%d arguments", least)
	case most == anyNumber:
		return fmt.Sprintf("%d or more arguments", least)
	}
	return fmt.Sprintf("%d to %d arguments", least, most)
}
