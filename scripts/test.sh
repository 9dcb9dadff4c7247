#!/usr/bin/env bash
# usage: scripts/test.sh quick|integration|drift|race [PACKAGE...]
# Runs one test suite, or the given packages. Every test is in quick, integration or drift; race
# repeats those that the race detector can use.
#   RUN, SKIP  select tests, like go test's -run and -skip
#   WITHIN     keeps only the packages that match this expression, and EXCEPT leaves them out
#   SHORT=1    limits race to the concurrent packages other than ./node, with -short
#   LIST=1     prints the packages instead
set -euo pipefail
cd "$(dirname "$0")/.."

# Suites that run whole clusters in real time.
INTEGRATION='^\./(e2e|node|internal/(localcluster|manual))$'
# The slow tests of ./ingest, which compare incremental with clean ingests.
DRIFT='^TestDrift(Planted|Renames)?$'
# The race detector adds nothing to packages that only start binaries or read files.
NO_RACE='^\./(cmd/.*|bench|e2e|internal/(lint|localcluster|manual|notices|refdoc|schemadoc))$'
CONCURRENT='^\.(|/node/.*|/(shard|raftlog|cluster|gateway)(/.*)?|/query)$'

suite=${1:?quick, integration, drift or race}
shift

# Prints each package that has tests, followed by "cgo" if its test binary links tree-sitter, whose
# C code -race would compile again.
list_tested() {
	scripts/go.sh list -test -f '{{.ImportPath}} {{range .Deps}}
		{{- if eq . "github.com/smacker/go-tree-sitter"}}cgo{{end}}{{end}}' ./... |
		sed -n "s|^$(go list -m)\([^ ]*\)\.test |.\1 |p"
}

selected() {
	local package=$1 cgo=$2
	[[ -z ${WITHIN:-} || $package =~ $WITHIN ]] || return 1
	[[ -z ${EXCEPT:-} || ! $package =~ $EXCEPT ]] || return 1
	case $suite in
	quick) [[ ! $package =~ $INTEGRATION ]] ;;
	integration) [[ $package =~ $INTEGRATION ]] ;;
	drift) [[ $package == ./ingest ]] ;;
	race) [[ -z $cgo && ! $package =~ $NO_RACE ]] && [[ -z ${SHORT:-} || $package =~ $CONCURRENT ]] ;;
	*) return 1 ;;
	esac
}

packages=("$@")
if [[ $# -eq 0 ]]; then
	tested=$(list_tested)
	while read -r package cgo; do
		if selected "$package" "$cgo"; then packages+=("$package"); fi
	done <<<"$tested"
fi
if [[ ${#packages[@]} -eq 0 ]]; then
	echo "test: no packages in suite '$suite'" >&2
	exit 1
fi
if [[ -n ${LIST:-} ]]; then
	printf '%s\n' "${packages[@]}"
	exit 0
fi

# -count=1: tests that start binaries do not import them, so a cached result could be stale.
# -vet=off: make lint runs all of vet. Many packages mostly wait, so one more than cores runs.
flags=(-count=1 -vet=off -p $(($(nproc) + 1)) -timeout "${TEST_TIMEOUT:-20m}")
case $suite in
quick) [[ $# -gt 0 ]] || SKIP=${SKIP:-$DRIFT} ;;
drift) RUN=${RUN:-$DRIFT} ;;
race) flags+=(-race) ;;
esac
# Tests of in-process clusters mostly wait, so more of them than cores can run at a time.
per_core=4
[[ $suite != race ]] || per_core=2
[[ ${packages[*]} != ./node ]] || flags+=(-parallel $((per_core * $(nproc))))
scripts/go.sh test "${flags[@]}" ${SHORT:+-short} ${RUN:+-run "$RUN"} ${SKIP:+-skip "$SKIP"} \
	"${packages[@]}"
echo "$suite tests passed in $SECONDS s"
