package cpp

const (
	// maxNesting limits the stack. Following a using declaration or an alias starts a new lookup, so
	// the depth of one lookup does not.
	maxNesting = 500
	// untrackedSteps is how many steps a lookup takes before their results are kept. Few take more.
	untrackedSteps = 64
	// outwards is the depth of a step that also searches the enclosing scopes.
	outwards = -1
)

// step holds the arguments of one recursive call.
type step struct {
	at    *entity
	name  string
	want  want
	depth int
}

// guard bounds a recursive lookup through bases, aliases and using declarations. These may form
// cycles, or offer exponentially many paths to one scope. The zero value is ready to use.
type guard struct {
	nesting, steps int
	results        map[step]*entity // nil for a step in progress
}

// do returns the result of find, or nil if the step depends on itself or is nested too deeply.
func (g *guard) do(s step, find func() *entity) *entity {
	if g.nesting == 0 {
		*g = guard{}
	}
	if e, ok := g.results[s]; ok || g.nesting == maxNesting {
		return e
	}
	if g.steps++; g.steps == untrackedSteps {
		g.results = map[step]*entity{}
	}
	if g.results != nil {
		g.results[s] = nil
	}
	g.nesting++
	e := find()
	g.nesting--
	if g.results != nil {
		g.results[s] = e
	}
	return e
}
