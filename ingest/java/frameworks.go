package java

import (
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Frameworks add methods that the source does not show. They are entered without a symbol of the
// tree: they only carry types to the calls that follow.

// The annotations that make Lombok generate each kind of method.
var (
	lombokGetters  = lang.WordSet(`Data Getter Value`)
	lombokSetters  = lang.WordSet(`Data Setter`)
	lombokWithers  = lang.WordSet(`With`)
	lombokBuilders = lang.WordSet(`Builder`)
)

// annotated reports whether a declaration has one of the annotations.
func (r reader) annotated(decl int, names map[string]bool) bool {
	mods := r.t.ChildOf(decl, lang.KModifiers)
	if mods == 0 {
		return false
	}
	for x := range r.t.Kids(mods) {
		if k := r.t.Kind(x); k != lang.KMarkerAnnotation && k != lang.KAnnotation {
			continue
		}
		if name := r.t.FieldText(x, lang.FName); names[last(name)] && r.fromLombok(name) {
			return true
		}
	}
	return false
}

func (r reader) fromLombok(annotation string) bool {
	return front(annotation) == "lombok" || slices.ContainsFunc(r.f.imports, func(i *imported) bool {
		return i.name == "lombok."+annotation || i.all && i.name == "lombok"
	})
}

// lombok adds the generated methods of the class declared at i.
func (r reader) lombok(i int, c *class) {
	t, self := r.t, &spec{form: fClass, name: c.name}
	var instance []*field
	for x := range t.Kids(t.Child(i, lang.FBody)) {
		if t.Kind(x) != lang.KFieldDeclaration {
			continue
		}
		for d := range t.Kids(x) {
			if t.Kind(d) != lang.KVariableDeclarator {
				continue
			}
			f := c.fields[t.FieldText(d, lang.FName)]
			if f == nil || f.name == "" {
				continue
			}
			static := f.mods & isStatic
			if static == 0 {
				instance = append(instance, f)
			}
			has := func(annotations map[string]bool) bool {
				return r.annotated(x, annotations) || static == 0 && r.annotated(i, annotations)
			}
			prefix, name := "get", strings.ToUpper(f.name[:1])+f.name[1:]
			if f.spec.form == fPrimitive && f.spec.name == "boolean" {
				prefix = "is"
			}
			if has(lombokGetters) {
				c.generate(prefix+name, static, f.spec)
			}
			if has(lombokSetters) {
				c.generate("set"+name, static, f.spec, &spec{form: fPrimitive, name: "void"})
			}
			if has(lombokWithers) {
				c.generate("with"+name, 0, f.spec, self)
			}
		}
	}
	if r.annotated(i, lombokBuilders) {
		c.generateBuilder(self, instance)
	}
}

// generateBuilder lets the class stand in for its builder, which has no declaration. It does
// nothing if a call on the builder could be mistaken for one of a declared or inherited method.
func (c *class) generateBuilder(self *spec, fields []*field) {
	declared := func(f *field) bool { return len(c.methods[f.name]) > 0 }
	if c.extends || len(c.methods["build"]) > 0 || slices.ContainsFunc(fields, declared) {
		return
	}
	c.generate("builder", isStatic, self)
	c.generate("toBuilder", 0, self)
	c.generate("build", 0, self)
	for _, f := range fields {
		c.generate(f.name, 0, f.spec, self)
	}
}

// generate adds a method with the given arguments and result, unless the name is taken.
func (c *class) generate(name string, m mods, specs ...*spec) {
	if len(c.methods[name]) == 0 {
		c.add(&method{name: name, class: c, mods: m | isPublic | isImplicit, generated: true,
			specs: specs})
	}
}

// repositoryMethod is a method of Spring Data's repositories that returns entities.
type repositoryMethod struct {
	arguments int
	holder    string // of the entities; "" for the entity itself
}

var (
	springRepositories = lang.WordSet(`JpaRepository CrudRepository ListCrudRepository
		MongoRepository`)
	repositoryMethods = map[string]repositoryMethod{"findById": {1, "java.util.Optional"},
		"findAll": {0, "java.util.List"}, "findAllById": {1, "java.util.List"},
		"saveAll": {1, "java.util.List"}, "save": {1, ""}, "saveAndFlush": {1, ""},
		"getReferenceById": {1, ""}, "getById": {1, ""}, "getOne": {1, ""}}
)

// springData adds the methods that an interface inherits from a Spring Data repository.
func (r reader) springData(c *class) {
	for _, base := range c.above {
		if !springRepositories[last(base.name)] || len(base.args) != 2 || !r.fromSpringData(base.name) {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(repositoryMethods)) {
			m, result := repositoryMethods[name], base.args[0]
			if m.holder != "" {
				result = &spec{form: fClass, name: m.holder, args: []*spec{result}}
			}
			object := []*spec{{form: fClass, name: "java.lang.Object"}}
			c.generate(name, 0, append(slices.Repeat(object, m.arguments), result)...)
		}
	}
}

func (r reader) fromSpringData(name string) bool {
	const prefix = "org.springframework.data."
	return strings.HasPrefix(name, prefix) || slices.ContainsFunc(r.f.imports, func(i *imported) bool {
		return strings.HasPrefix(i.name, prefix) && (i.all || last(i.name) == name)
	})
}

// generatedCall reports a call of a generated method: as one of the library type that the class
// inherits it from, or else as a use of the field that it reads or sets.
func (r *resolver) generatedCall(m *method, at int) {
	if above := r.missingAbove(m.class); m.class.isInterface() && len(above) > 0 {
		inherited := method{name: m.name}
		r.out.Edge(r.from, graph.Calls, r.out.Foreign(inherited.key(above[0].sym.Key)), lang.ByGuess, at)
		return
	}
	for _, prefix := range []string{"get", "is", "set", "with", ""} {
		if name, ok := strings.CutPrefix(m.name, prefix); ok && name != "" {
			if f := m.class.fields[strings.ToLower(name[:1])+name[1:]]; f != nil {
				r.out.Edge(r.from, graph.References, f.sym, lang.ByType, at)
				return
			}
		}
	}
}
