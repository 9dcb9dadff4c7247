package ast

// Search says which of the paths that match a pattern are wanted.
type Search uint8

// The kinds of path search. The first two are functions around a single hop; the others, with
// Path.Count, stand before a pattern of any shape. All but AllPaths judge each pair of ends alone.
const (
	AllPaths         Search = iota
	ShortestPath            // shortestPath((a)-[*]->(b))
	AllShortestPaths        // allShortestPaths((a)-[*]->(b))
	ShortestK               // SHORTEST k: the k shortest, ties broken in any way
	ShortestGroups          // SHORTEST k GROUPS: all paths of the k smallest lengths
)

// Path is a path pattern: a start vertex and hops.
type Path struct {
	Span
	Var    Name // absent if the path is not named
	Search Search
	Count  int // k of ShortestK and ShortestGroups, at least 1
	Start  VertexPattern
	Hops   []Hop
	// Where joins the conditions written inside the pattern, (a WHERE cond), which hold before a
	// search chooses among paths; nil if there are none.
	Where Expr
}

// Hop leads to the vertex To, in the order of the text: over one edge pattern or, if Repeat is set,
// over a repeated path, and then Edge is zero.
type Hop struct {
	Edge   EdgePattern
	Repeat *Repeat
	To     VertexPattern
}

// Repeat is a quantified path, ((a)-[e]->(b) WHERE cond){2,5}. The end of each repetition is the
// start of the next. Its first vertex is the one before the hop and its last is Hop.To, whose
// conditions hold as well. Outside it, its variables are lists with one element a repetition.
type Repeat struct {
	Span
	Path   Path
	Where  Expr // nil if absent
	Length Length
}

// VertexPattern is (name:Label {key: value}), all optional. Beside a Repeat it may be the zero
// value: no vertex was written there, which means the same as ().
type VertexPattern struct {
	Span
	Var    Name
	Labels Labels
	Props  Expr // *Map, *Param or nil
}

// LabelOp says what a Labels is.
type LabelOp uint8

// The operators of label expressions.
const (
	NoLabels   LabelOp = iota // no condition
	LabelIs                   // Name
	LabelAnd                  // all of Of, which has two elements or more: :A:B or :A&B
	LabelOr                   // any of Of, which has two elements or more: :A|B
	LabelNot                  // not Of[0]: :!A
	LabelWild                 // any label at all: :%
	LabelAllOf                // all labels that Expr gives, a string or a list: :$(e)
	LabelAnyOf                // any of them: :$any(e)
)

// Labels is a condition on the labels of a vertex, or on the type of an edge.
type Labels struct {
	Span
	Op   LabelOp
	Name Name
	Of   []Labels
	Expr Expr
}

// Exprs calls visit for the expressions of dynamic labels.
func (l *Labels) Exprs(visit func(Expr)) {
	each(visit, l.Expr)
	for i := range l.Of {
		l.Of[i].Exprs(visit)
	}
}

// Dynamic reports whether a part of the condition is computed.
func (l *Labels) Dynamic() (found bool) {
	l.Exprs(func(Expr) { found = true })
	return found
}

// List returns the labels of :A:B:$(e), which CREATE and SET can give. For other conditions ok is
// false.
func (l *Labels) List() (names []string, computed []Expr, ok bool) {
	parts := []Labels{*l}
	if l.Op == LabelAnd || l.Op == NoLabels {
		parts = l.Of
	}
	for _, part := range parts {
		switch part.Op {
		case LabelIs:
			names = append(names, part.Name.Text)
		case LabelAllOf:
			computed = append(computed, part.Expr)
		default:
			return nil, nil, false
		}
	}
	return names, computed, true
}

// Names lists the names if the condition is a single name or the names joined by op; without a
// condition it is empty. Otherwise ok is false.
func (l *Labels) Names(op LabelOp) (names []Name, ok bool) {
	switch l.Op {
	case NoLabels:
		return nil, true
	case LabelIs:
		return []Name{l.Name}, true
	case op:
	default:
		return nil, false
	}
	for i := range l.Of {
		if l.Of[i].Op != LabelIs {
			return nil, false
		}
		names = append(names, l.Of[i].Name)
	}
	return names, true
}

// Direction is the direction of an edge pattern as it is read from left to right.
type Direction uint8

// The directions. <--> means the same as --.
const (
	Both Direction = iota
	Out
	In
)

// EdgePattern is -[name:TYPE|TYPE*1..3 {key: value}]->, all optional.
type EdgePattern struct {
	Span
	Var       Name
	Types     Labels
	Direction Direction
	Length    Length
	Props     Expr // *Map, *Param or nil
}

// Unbounded stands for a bound of a Length that was not written. A missing Min means 1; the
// quantifiers + * {,n} have their Min written out.
const Unbounded = -1

// Length is how often an edge, or a repeated path, follows itself.
type Length struct {
	Span
	Variable bool // a length was written
	Min, Max int  // Unbounded if not written
}
