// Package plan binds a query, which query/check judges first, and chooses the order of work. It
// reads nothing: a plan depends on the text of the query and on the statistics that it is given, so
// that EXPLAIN shows what would run.
//
//	clause.go, projection.go   a part of a query, clause by clause
//	pattern.go                 the vertices, edges and conditions of a MATCH
//	order.go, access.go        where it begins, which edge is followed next
//	estimate.go                how many rows steps give, by the statistics of the graph
//	exchange.go                which steps run on the shards
//	count.go, fuse.go          steps that do less where little is asked of them
//	search.go                  searches for shortest paths
//	subquery.go                what runs for each row
//	bind_expr.go               expressions
//	labels.go                  conditions on labels and types, names that nobody knows
//	op.go, expr.go, print.go   what a plan is made of
//
// Invariants:
//
//	L1  The graph has any labels, edge types and properties. Names that the schema lacks find
//	    nothing or what Cypher made; the plan lists them with their place (Doubt).
//	L2  Equal texts give equal plans, as long as the statistics are the same.
//	L3  A filter stands right after the first step that binds all it needs.
//	L4  Every variable has a slot of its own in the row of its part, which subqueries share; slots
//	    are not used twice.
//	L5  A step in a subquery that holds rows back (Aggregate, Distinct, Skip, Limit) treats those of
//	    each row around the subquery apart, so that one run serves a whole batch.
//	L6  The steps of an Exchange read nothing but the vertices that its scan finds and their edges,
//	    which lie in the same shard, and give the same rows whenever they run. With Options.Local
//	    they may read other shards; another node plans them differently, and so refuses them.
package plan
