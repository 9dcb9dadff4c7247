#!/usr/bin/env bash
# usage: scripts/peers.sh [NAME...]
# Installs what benchmarks compare with, and does nothing where it is there:
#   codegraph  the code graph of `make bench-ingest`, into ${INPUTS:-.inputs}/peers (npm)
#   kuzu       a graph database of `make bench-query`, into the same place (npm)
#   neo4j      Neo4j of `make bench-query` and `make eval-cypher`; its class path goes there (Maven)
#   postgres   PostgreSQL 15 of `make bench-query`, Debian's package
# Without NAME: codegraph.
set -euo pipefail
cd "$(dirname "$0")/.."

CODEGRAPH=1.6.1
KUZU=0.11.3
POSTGRES=15

fail() {
	echo "peers: $1" >&2
	exit 1
}

# from_npm DIRECTORY PACKAGE VERSION
from_npm() {
	local dir=${INPUTS:-.inputs}/peers/$1
	local package=$dir/node_modules/$2/package.json
	if [[ -f $package ]] && grep -qF "\"version\": \"$3\"" "$package"; then
		return
	fi
	command -v npm >/dev/null || fail "npm is not installed (Debian: apt-get install npm)"
	mkdir -p "$dir"
	npm install --prefix "$dir" --no-save --no-audit --no-fund --loglevel=error "$2@$3"
}

neo4j() {
	local dir=${INPUTS:-.inputs}/peers/neo4j pom=internal/evalcypher/testdata/pom.xml program
	for program in java mvn; do
		command -v "$program" >/dev/null ||
			fail "$program is not installed (Debian: apt-get install maven default-jdk)"
	done
	if [[ -s $dir/classpath ]] && cmp -s "$pom" "$dir/pom.xml"; then
		return
	fi
	mkdir -p "$dir"
	mvn -q -B -f "$pom" dependency:build-classpath "-Dmdep.outputFile=$(cd "$dir" && pwd)/classpath"
	cp "$pom" "$dir/pom.xml"
}

postgres() {
	[[ -x /usr/lib/postgresql/$POSTGRES/bin/postgres ]] && return
	[[ $EUID -eq 0 ]] || fail "PostgreSQL is not installed (apt-get install postgresql-$POSTGRES)"
	apt-get -qq update
	DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends \
		"postgresql-$POSTGRES" >/dev/null
}

names=("$@")
[[ ${#names[@]} -gt 0 ]] || names=(codegraph)
for name in "${names[@]}"; do
	case $name in
	codegraph) from_npm codegraph @colbymchenry/codegraph "$CODEGRAPH" ;;
	kuzu) from_npm kuzu kuzu "$KUZU" ;;
	neo4j) neo4j ;;
	postgres) postgres ;;
	*) fail "there is no peer called $name: write codegraph, kuzu, neo4j or postgres" ;;
	esac
done
