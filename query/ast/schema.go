package ast

// SchemaCommand creates or drops an index or a uniqueness constraint. It is a statement of its own.
type SchemaCommand struct {
	Drop       bool
	Constraint bool
	Optional   bool   // IF NOT EXISTS, or IF EXISTS
	Name       string // may be empty in CREATE
	NameParam  string // the parameter that has the name instead
	Label      string
	Properties []string
}
