package main

// writeKind is a statement to time, after its setup. In both, $n is the number of rows, and @ is a
// label that nothing else uses. The graph has a chain of $n ingested functions.
type writeKind struct {
	name      string
	setup     []string
	statement string
}

const (
	eachRow      = "UNWIND range(1, $n) AS i "
	makeVertices = eachRow + "CREATE (:@ {id: i})"
	makeOdd      = "UNWIND range(1, $n, 2) AS i CREATE (:@ {id: i})"
	makePairs    = eachRow + "CREATE (:@ {id: i})-[:R {id: i}]->(:@End {id: i})"
	makeStar     = "CREATE (h:@Hub) WITH h " + eachRow + "CREATE (h)-[:R {id: i}]->(:@ {id: i})"
	makeEnds     = "CREATE (:@Hub), (:@End)"
	makeParallel = "MATCH (a:@Hub), (b:@End) " + eachRow + "CREATE (a)-[:R {id: i}]->(b)"
	makeIndex    = "CREATE INDEX @ FOR (v:@) ON (v.id)"
	makeUnique   = "CREATE CONSTRAINT @ FOR (v:@) REQUIRE v.id IS UNIQUE"
	eachFunction = "MATCH (f:Function) "
)

var writeKinds = []writeKind{
	{"create", nil, makeVertices},
	{"create pairs", nil, makePairs},
	{"create star", nil, makeStar},
	{"create parallel edges", []string{makeEnds}, makeParallel},
	{"create in foreach", nil, "FOREACH (i IN range(1, $n) | CREATE (:@ {id: i}))"},
	{"create in transactions", nil, eachRow + "CALL (i) { CREATE (:@ {id: i}) } IN TRANSACTIONS"},
	{"create indexed", []string{makeIndex}, makeVertices},
	{"create unique", []string{makeUnique}, makeVertices},
	{"create one indexed key", []string{makeIndex}, eachRow + "CREATE (:@ {id: 1})"},
	{"create then match", nil, makeVertices + " WITH i MATCH (v:@ {id: i}) RETURN count(v)"},
	{"link by key", []string{makeVertices},
		eachRow + "MATCH (a:@ {id: i}), (b:@ {id: i + 1}) CREATE (a)-[:R]->(b)"},
	{"link in call", []string{makeVertices},
		eachRow + "CALL (i) { MATCH (a:@ {id: i}) CREATE (a)-[:R]->(:@End) }"},
	{"link a list", []string{makeVertices}, "MATCH (v:@) WITH collect(v) AS l " +
		"UNWIND range(1, size(l) - 1) AS i WITH l[i - 1] AS a, l[i] AS b CREATE (a)-[:R]->(b)"},
	{"link to a hub in call", []string{makeEnds, makeVertices},
		"MATCH (v:@) CALL (v) { MATCH (h:@Hub) MERGE (h)-[:R]->(v) }"},

	{"merge", []string{makeOdd}, eachRow + "MERGE (:@ {id: i})"},
	{"merge indexed", []string{makeIndex, makeOdd}, eachRow + "MERGE (:@ {id: i})"},
	{"merge unique", []string{makeUnique, makeOdd},
		eachRow + "MERGE (v:@ {id: i}) ON CREATE SET v.x = 1 ON MATCH SET v.x = 2"},
	{"merge one key", nil, eachRow + "MERGE (v:@ {id: 1}) SET v.last = i"},
	{"merge in call", []string{makeOdd}, eachRow + "CALL (i) { MERGE (:@ {id: i}) }"},
	{"merge in foreach", []string{makeOdd}, "FOREACH (i IN range(1, $n) | MERGE (:@ {id: i}))"},
	{"merge in transactions", []string{makeIndex, makeOdd},
		eachRow + "CALL (i) { MERGE (:@ {id: i}) } IN TRANSACTIONS"},
	{"merge edges of a hub", []string{makeStar}, "MATCH (h:@Hub), (v:@) MERGE (h)-[:S]->(v)"},
	{"merge edges to a hub", []string{makeStar}, "MATCH (h:@Hub), (v:@) MERGE (v)-[:S]->(h)"},
	{"merge existing edges", []string{makeStar}, "MATCH (h:@Hub), (v:@) MERGE (h)-[:R]-(v)"},
	{"merge parallel edges", []string{makeEnds},
		"MATCH (a:@Hub), (b:@End) " + eachRow + "MERGE (a)-[:R {id: i}]->(b)"},
	{"merge children", []string{makeEnds},
		"MATCH (h:@Hub) " + eachRow + "MERGE (h)-[:R]->(:@ {id: i})"},
	{"merge paths", nil, eachRow + "MERGE (:@ {id: i})-[:R]->(:@End {id: i})"},
	{"merge ends and edge", nil,
		eachRow + "MERGE (a:@ {id: i}) MERGE (b:@End {id: i % 10}) MERGE (a)-[:R]->(b)"},

	{"set", []string{makeVertices}, "MATCH (v:@) SET v.x = v.id"},
	{"set map", []string{makeVertices}, "MATCH (v:@) SET v = {id: v.id, x: 1}"},
	{"set label", []string{makeVertices}, "MATCH (v:@) SET v:@End REMOVE v:@, v.id"},
	{"set by key", []string{makeVertices}, eachRow + "MATCH (v:@ {id: i}) SET v.x = i"},
	{"set key in call", []string{makeVertices},
		eachRow + "CALL (i) { MATCH (v:@ {id: i}) SET v.id = -i }"},
	{"set by list in call", []string{makeVertices},
		eachRow + "CALL (i) { MATCH (v:@) WHERE v.id IN [i] SET v.x = i }"},
	{"set edges by key", []string{makeStar}, eachRow + "MATCH (:@Hub)-[r:R {id: i}]->() SET r.x = 1"},
	{"set unique key", []string{makeUnique, makeVertices}, "MATCH (v:@) SET v.id = v.id + 1"},
	{"set one vertex", []string{makeEnds}, "MATCH (h:@Hub) " + eachRow + "SET h.x = i"},
	{"set edges of a hub", []string{makeStar}, "MATCH (:@Hub)-[r]->() SET r.x = 1"},
	{"set parallel edges", []string{makeEnds, makeParallel}, "MATCH (:@Hub)-[r]->() SET r.x = 1"},

	{"delete", []string{makeVertices}, "MATCH (v:@) DELETE v"},
	{"delete unique", []string{makeUnique, makeVertices}, "MATCH (v:@) DELETE v"},
	{"delete in call", []string{makeVertices}, eachRow + "CALL (i) { MATCH (v:@ {id: i}) DELETE v }"},
	{"delete in transactions", []string{makePairs},
		"MATCH (v:@) CALL (v) { DETACH DELETE v } IN TRANSACTIONS"},
	{"delete paths", []string{makePairs}, "MATCH p = (:@)-->() DELETE p"},
	{"delete edges of a hub", []string{makeStar}, "MATCH (:@Hub)-[r]->() DELETE r"},
	{"delete parallel edges", []string{makeEnds, makeParallel}, "MATCH (:@Hub)-[r]->() DELETE r"},
	{"delete edges in call", []string{makeStar},
		"MATCH (v:@) CALL (v) { MATCH (:@Hub)-[r:R]->(v) DELETE r }"},
	{"detach a hub", []string{makeStar}, "MATCH (h:@Hub) DETACH DELETE h"},
	{"detach a hub per row", []string{makeStar}, "MATCH (h:@Hub)-->(v) DETACH DELETE h, v"},
	{"detach leaves", []string{makeStar}, "MATCH (v:@) DETACH DELETE v"},
	{"create and delete", nil, makeStar + " WITH count(*) AS made MATCH (v:@) DETACH DELETE v"},

	{"build index", []string{makeVertices}, makeIndex},
	{"build constraint", []string{makeVertices}, makeUnique},
	{"drop index", []string{makeIndex, makeVertices}, "DROP INDEX @"},

	{"annotate symbols", nil, eachFunction + "SET f:@, f.@ = 1"},
	{"annotate by name", nil, eachRow + "MATCH (f:Function {name: 'f' + i}) SET f.@ = 1"},
	{"annotate calls", nil, "MATCH (:Function)-[c:CALLS]->() SET c.@ = 1"},
	{"annotate a file's edges", nil, "MATCH (:File)-[c]->(:Function) SET c.@ = 1"},
	{"own symbols", []string{makeEnds}, "MATCH (h:@Hub) " + eachFunction + "MERGE (h)-[:@]->(f)"},
}
