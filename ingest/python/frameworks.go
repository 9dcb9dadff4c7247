package python

import "strings"

// What the resolver knows about frameworks whose source it does not see.
var (
	// relationFields are the Django fields that hold a model, which their first argument names.
	relationFields = wordSet(`ForeignKey OneToOneField`)
	// querySetOne and querySetMany are the methods of a Django query set that return one of its
	// models, and another query set. querySetPair return a model and whether it was created.
	querySetOne  = wordSet(`get create first last earliest latest aget acreate afirst alast`)
	querySetMany = wordSet(`all filter exclude order_by distinct reverse annotate alias none using only
		defer select_related prefetch_related select_for_update union iterator`)
	querySetPair = wordSet(`get_or_create update_or_create aget_or_create aupdate_or_create`)
	// The same for a SQLAlchemy query.
	alchemyOne  = wordSet(`first one one_or_none scalar get`)
	alchemyMany = wordSet(`filter filter_by where order_by limit offset join outerjoin options distinct
		with_for_update`)
	// injectors are the functions by which FastAPI is told to call their first argument.
	injectors = wordSet(`Depends Security`)
	// taskDispatchers are the methods by which Celery, RQ, Dramatiq and Django run a task.
	taskDispatchers = wordSet(`delay delay_on_commit apply apply_async s si signature send
		send_with_options enqueue`)
)

// knownFrameworks are external even in a tree that declares no dependencies: their routes and
// relations are extracted by name.
const knownFrameworks = `django fastapi flask`

const (
	querySet     = "django.db.models.QuerySet"
	alchemyQuery = "sqlalchemy.orm.Query"
)

// frameworkResult returns the result of a call of a framework's function, nil if none is known.
func (v *evaluator) frameworkResult(s *shape, args []*expr) types {
	name := lastPart(s.path)
	if s.on != nil {
		if strings.HasPrefix(s.on.path, "sqlalchemy.") || strings.HasPrefix(s.on.path, "sqlmodel.") {
			return v.alchemyResult(s.on, name, args)
		}
		if s.on.path != querySet || len(s.on.args) == 0 {
			return nil
		}
		switch model := s.on.args[0]; {
		case querySetOne[name]:
			return model
		case querySetMany[name]:
			return types{s.on}
		case querySetPair[name]:
			return anInstance(tupleClass, model, opaque)
		}
		return opaque
	}
	if len(args) == 0 || !strings.HasPrefix(s.path, "django.") {
		return nil
	}
	switch {
	case relationFields[name], name == "get_object_or_404":
		return v.model(args)
	case name == "ManyToManyField":
		return anInstance(querySet, v.model(args))
	}
	return nil
}

// alchemyResult returns the result of a method of a SQLAlchemy session or query.
func (v *evaluator) alchemyResult(on *shape, name string, args []*expr) types {
	if on.path == alchemyQuery && len(on.args) > 0 {
		switch {
		case alchemyOne[name]:
			return on.args[0]
		case alchemyMany[name]:
			return types{on}
		case name == "all":
			return iterable(on.args[0])
		}
		return opaque
	}
	if !strings.HasSuffix(on.path, "Session") || len(args) == 0 {
		return nil
	}
	switch class := v.types(args[0]); {
	case len(class) != 1 || class[0].kind != sClass:
	case name == "get":
		return v.instances(class)
	case name == "query" && len(args) == 1:
		return anInstance(alchemyQuery, v.instances(class))
	}
	return nil
}

// model returns an instance of the class that a call gets first, or as the keyword argument to.
func (v *evaluator) model(args []*expr) types {
	for i, a := range args {
		switch {
		case a.op == opKeyword && a.name == "to":
			return v.asType(a.x)
		case i == 0 && a.op != opKeyword:
			return v.asType(a)
		}
	}
	return nil
}

// manager returns the default manager of a Django model, nil if c is no model.
func (v *evaluator) manager(c *class) types {
	for _, k := range v.ancestors(c) {
		for _, base := range k.foreign {
			if strings.HasPrefix(base, "django.") && (lastPart(base) == "Model" ||
				strings.HasPrefix(lastPart(base), "Abstract")) {
				return anInstance(querySet, c.one)
			}
		}
	}
	return nil
}

// mayBeDescriptor reports whether a class attribute holds an object of a dependency. Reading it
// through an instance may then give anything, as with the columns and relations of an ORM.
func (v *evaluator) mayBeDescriptor(m *member, t types) bool {
	return m.inBody && m.typ == nil && len(t) == 1 && t[0].kind == sForeignInstance &&
		t[0].path != "" && t[0].path != querySet && !v.a.standard(t[0].path)
}
