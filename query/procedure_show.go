package query

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/value"
)

// nodeProcedures are offered by a node through Env.Procedures.
var nodeProcedures = []string{"dbms.killQuery", "dbms.listQueries"}

// signatures are those of the builtins, which cannot refer to their own table.
var signatures = map[string]*check.Procedure{}

// showProcedures are what SHOW PROCEDURES and SHOW FUNCTIONS stand for.
func showProcedures() []builtin {
	name, signature := field("name", check.String), field("signature", check.String)

	return []builtin{
		procedureOf("dbms.procedures", 0, nil,
			[]check.Field{name, field("mode", check.String), signature}, listProcedures),
		procedureOf("dbms.functions", 0, nil, []check.Field{name, field("category", check.String),
			signature, field("aggregating", check.Boolean),
			field("isBuiltIn", check.Boolean)}, listFunctions),
	}
}

func listProcedures(c *call, p *ProcedureCall) error {
	all := maps.Clone(signatures)
	for _, name := range nodeProcedures {
		if c.env.Procedures != nil && c.env.Procedures(name) != nil {
			all[name] = &c.env.Procedures(name).Procedure
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		mode := "READ"
		if strings.HasPrefix(name, "dbms.") {
			mode = "DBMS"
		}
		signature := fmt.Sprintf("%s(%s) :: (%s)", name, fieldsText(all[name].In, all[name].Least),
			fieldsText(all[name].Out, len(all[name].Out)))
		if err := p.Yield(name, mode, signature); err != nil {
			return err
		}
	}
	return nil
}

func listFunctions(_ *call, p *ProcedureCall) error {
	names := slices.Concat(value.FunctionNames(), value.AggregateNames())
	slices.Sort(names)
	for _, name := range names {
		f, _ := check.FindFunction(name)
		const shown = 3 // of any number of arguments
		in := make([]check.Field, min(f.Max, shown))
		for i := range in {
			if in[i] = field(fmt.Sprint("arg", i+1), check.Any); i < len(f.Args) {
				in[i].Type.Is = f.Args[i]
			}
		}
		signature := fmt.Sprintf("%s(%s) :: %s", name, fieldsText(in, f.Min), typeText(f.Result.Is))
		if err := p.Yield(name, value.Category(name), signature, f.Aggregate, true); err != nil {
			return err
		}
	}
	return nil
}

// fieldsText writes arguments or columns; those after the first required ones are optional.
func fieldsText(fields []check.Field, required int) string {
	texts := make([]string, len(fields))
	for i, f := range fields {
		if texts[i] = f.Name; i >= required {
			texts[i] += "?"
		}
		texts[i] += " :: " + typeText(f.Type.Is)
	}
	return strings.Join(texts, ", ")
}

func typeText(kinds check.Kinds) string {
	if kinds == check.Any {
		return "ANY"
	}
	var names []string
	for i, name := range []string{"BOOLEAN", "INTEGER", "FLOAT", "STRING", "MAP", "LIST<ANY>", "NODE",
		"RELATIONSHIP", "PATH", "TEMPORAL"} {
		if kinds&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, " | ")
}
