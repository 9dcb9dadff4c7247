package value

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/temporal"
)

// Env is what functions may ask of the outside.
type Env struct {
	// Random returns a number in [0, 1); rand calls it.
	Random func() float64
	// Now returns milliseconds since 1970 in UTC, the same for the whole query; timestamp gives it.
	Now func() int64
	// Zones finds time zones by name.
	Zones temporal.Zones
	// MaxItems bounds the lists that range makes; 0 stands for 2^21, two million.
	MaxItems int64
}

// Function is a function that is no aggregate.
type Function struct {
	Name     string // as openCypher writes it; calls may use any case
	Min, Max int    // numbers of arguments
	// Nulls says that the function takes null as an argument. All others give null for any null.
	Nulls bool
	call  func(env *Env, args []any) (any, error)
}

// Call computes the function. The number of arguments has been checked.
func (f *Function) Call(env *Env, args []any) (any, error) {
	if !f.Nulls && slices.ContainsFunc(args, func(v any) bool { return v == nil }) {
		return nil, nil
	}
	return f.call(env, args)
}

// unlimited is the bound of functions that take any number of arguments.
const unlimited = 1 << 20

// functions is never written after its making.
var functions = index(slices.Concat(
	conversions(), graphFunctions(), listFunctions(), stringFunctions(), mathFunctions(),
	timeFunctions(), neo4jFunctions()),
	func(f *Function) string { return f.Name })

// index finds elements of a table by their name in lower case.
func index[T any](table []T, name func(*T) string) map[string]*T {
	out := make(map[string]*T, len(table))
	for i := range table {
		out[strings.ToLower(name(&table[i]))] = &table[i]
	}
	return out
}

// FindFunction finds a function by its name in any case; nil if there is none.
func FindFunction(name string) *Function { return functions[strings.ToLower(name)] }

// FunctionNames lists all functions, sorted.
func FunctionNames() []string {
	var out []string
	for _, f := range functions {
		out = append(out, f.Name)
	}
	slices.Sort(out)
	return out
}

// badArgument is the error of a function for an argument of a kind that it does not take.
func badArgument(function string, v any, wanted string) error {
	return Errorf(TypeError, InvalidArgumentValue, "%s takes %s, not %s", function, wanted,
		describe(v))
}

// one makes a function of one argument, which is of type T.
func one[T any](name, wanted string, f func(T) any) Function {
	return Function{Name: name, Min: 1, Max: 1, call: func(_ *Env, args []any) (any, error) {
		v, ok := args[0].(T)
		if !ok {
			return nil, badArgument(name, args[0], wanted)
		}
		return f(v), nil
	}}
}

// Category returns the group of a function or aggregate, as SHOW FUNCTIONS names it.
func Category(name string) string {
	has := func(table []Function) bool {
		return slices.ContainsFunc(table, func(f Function) bool { return f.Name == name })
	}
	named := func(names string) bool { return slices.Contains(strings.Fields(names), name) }
	switch {
	case FindAggregate(name) != nil:
		return "Aggregating"
	case has(timeFunctions()):
		return "Temporal"
	case named("exists isEmpty"):
		return "Predicate"
	case named("keys labels nodes range relationships reverse tail") ||
		strings.HasSuffix(name, "List"):
		return "List"
	case has(stringFunctions()) ||
		named("btrim lower ltrim normalize rtrim toString toStringOrNull upper"):
		return "String"
	case named("abs ceil floor isNaN rand round sign"):
		return "Numeric"
	case named("e exp log log10 sqrt"):
		return "Logarithmic"
	case has(mathFunctions()) && !named("randomUUID timestamp"):
		return "Trigonometric"
	}
	return "Scalar"
}
