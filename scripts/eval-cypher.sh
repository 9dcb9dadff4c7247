#!/usr/bin/env bash
# usage: scripts/eval-cypher.sh [FLAG...]
# Downloads Neo4j with Maven and compares the engine with it; the flags are internal/evalcypher's.
set -euo pipefail
cd "$(dirname "$0")/.."

scripts/peers.sh neo4j
pom=internal/evalcypher/testdata/pom.xml
# Recorded answers belong to one version of Neo4j and of the runner.
dir=${INPUTS:-.inputs}/neo4j/$(cat "$pom" internal/evalcypher/testdata/Runner.java | cksum | cut -d' ' -f1)
mkdir -p "$dir"
dir=$(cd "$dir" && pwd)
cp "${INPUTS:-.inputs}/peers/neo4j/classpath" "$dir/classpath"
exec go run ./internal/evalcypher -dir "$dir" "$@"
