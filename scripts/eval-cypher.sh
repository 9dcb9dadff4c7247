#!/usr/bin/env bash
# usage: scripts/eval-cypher.sh [FLAG...]
# Downloads Neo4j with Maven and compares the engine with it; the flags are internal/evalcypher's.
set -euo pipefail
cd "$(dirname "$0")/.."

for program in java mvn; do
	if ! command -v "$program" >/dev/null; then
		echo "eval-cypher: $program is not installed (Debian: apt-get install maven default-jdk)" >&2
		exit 1
	fi
done
pom=internal/evalcypher/testdata/pom.xml
# Recorded answers belong to one version of Neo4j and of the runner.
dir=${INPUTS:-.inputs}/neo4j/$(cat "$pom" internal/evalcypher/testdata/Runner.java | cksum | cut -d' ' -f1)
mkdir -p "$dir"
dir=$(cd "$dir" && pwd)
[[ -s $dir/classpath ]] || mvn -q -B -f "$pom" dependency:build-classpath "-Dmdep.outputFile=$dir/classpath"
exec go run ./internal/evalcypher -dir "$dir" "$@"
