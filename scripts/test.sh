#!/usr/bin/env bash
# usage: scripts/test.sh quick|integration|race [PACKAGE...]
# Runs one test suite, or the given packages. Every package is in either quick or integration; race
# repeats those that the race detector can use. SKIP_RACED=1 leaves these to the race suite, so that
# CI runs each test once. LIST=1 prints the packages instead.
set -euo pipefail
cd "$(dirname "$0")/.."

# Suites that run whole clusters in real time.
INTEGRATION='^\./(e2e|node|internal/(localcluster|manual))$'
# The slow tests of ./ingest, which compare incremental with clean ingests, are integration tests too.
DRIFT='^TestDrift(Planted|Renames)?$'
# The race detector adds nothing to packages that only start binaries or read files.
NO_RACE='^\./(cmd/.*|bench|e2e|internal/(lint|localcluster|manual|notices|refdoc|schemadoc))$'

suite=${1:?quick, integration or race}
shift

# Prints each package that has tests, followed by "cgo" if its test binary links tree-sitter, whose
# C code -race would compile again.
list_tested() {
	go list -test -f '{{.ImportPath}} {{range .Deps}}
		{{- if eq . "github.com/smacker/go-tree-sitter"}}cgo{{end}}{{end}}' ./... |
		sed -n "s|^$(go list -m)\([^ ]*\)\.test |.\1 |p"
}

selected() {
	local package=$1 cgo=$2 raced=yes home=quick
	[[ -z $cgo && ! $package =~ $NO_RACE ]] || raced=
	[[ ! $package =~ $INTEGRATION ]] || home=integration
	if [[ $suite == race ]]; then
		[[ -n $raced ]]
	elif [[ -n $raced && -n ${SKIP_RACED:-} ]]; then
		# A package that builds differently under the detector needs both runs.
		[[ $suite == "$home" ]] && grep -qE '^//go:build.*[ !(]race' "$package"/*.go
	else
		[[ $suite == "$home" ]]
	fi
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
flags=(-count=1 -timeout "${TEST_TIMEOUT:-20m}")
[[ $suite != race ]] || flags=(-race -count=1 -timeout "${RACE_TIMEOUT:-20m}")
[[ $suite != quick || $# -gt 0 ]] || flags+=(-skip "$DRIFT")
go test "${flags[@]}" "${packages[@]}"
if [[ $suite == integration && $# -eq 0 ]]; then
	go test "${flags[@]}" -run "$DRIFT" ./ingest
fi
echo "$suite tests passed in $SECONDS s"
