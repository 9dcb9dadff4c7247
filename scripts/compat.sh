#!/usr/bin/env bash
# usage: scripts/compat.sh [GO-TEST-FLAG...]
# Checks this tree against each release in compat/RELEASES: protobuf and Go API diffs, then the tests
# in compat/, which run the releases' binaries. Those are built once into the user's cache.
set -euo pipefail
cd "$(dirname "$0")/.."

APIDIFF=golang.org/x/exp/cmd/apidiff@v0.0.0-20261121134650-e1094eeca1b5
root=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# flags_of COMMAND... prints the GOFLAGS with which go reuses the packages that a build compiles.
flags_of() {
	echo "$(go env GOFLAGS) $(PATH=$root/compat/testdata/goflags:$PATH MAKEFLAGS='' "$@")"
}

# export_api DIRECTORY PACKAGE... writes the API of packages of the module in the current directory.
export_api() {
	local directory=$1 package
	shift
	mkdir -p "$directory"
	for package; do
		"$apidiff" -w "$directory/${package//\//_}" "$package"
	done
}

# prepare DIRECTORY adds to a release its API, and a program that uses its Go client.
prepare() (
	exec 9>"$1.lock"
	flock 9
	cd "$1"
	client=$root/compat/testdata/client/$(basename "$1" | cut -c 1-7)/main.go
	if [[ -f built ]] && cmp -s "$client" compatclient/main.go; then
		return
	fi
	rm -f built
	[[ -x $apidiff ]] || GOBIN=$(dirname "$apidiff") go install "$APIDIFF"
	GOFLAGS=$(flags_of make -s build VERSION=release)
	export GOFLAGS
	go list . ./graph/... ./api/... >packages
	mapfile -t packages <packages
	export_api api-exports "${packages[@]}"
	install -D -m 644 "$client" compatclient/main.go
	go build -ldflags '-s -w' -o bin/client ./compatclient
	touch built
)

CODEGRAPH_FIRST=$(scripts/previous-release.sh "$(head -n 1 compat/RELEASES)")
CODEGRAPH_PREVIOUS=$(scripts/previous-release.sh)
export CODEGRAPH_FIRST CODEGRAPH_PREVIOUS
apidiff=$CODEGRAPH_PREVIOUS/bin/apidiff
prepare "$CODEGRAPH_PREVIOUS"
prepare "$CODEGRAPH_FIRST"

mapfile -t packages <"$CODEGRAPH_PREVIOUS/packages"
GOFLAGS=$(flags_of scripts/go.sh build) export_api "$work" "${packages[@]}"
for old in "$CODEGRAPH_PREVIOUS" "$CODEGRAPH_FIRST"; do
	echo "compat: protobuf and Go API of $(basename "$old" | cut -c 1-7)"
	bin/tools/node_modules/.bin/buf breaking --against "$old"
	broken=$(while read -r package; do
		"$apidiff" -incompatible {"$old/api-exports","$work"}/"${package//\//_}" |
			sed "s|^|$package: |" || exit
	done <"$old/packages")
	if [[ -n $broken ]]; then
		echo "$broken" >&2
		exit 1
	fi
done

echo "compat: data and clients"
scripts/go.sh test -tags compat -count=1 -timeout 20m "$@" ./compat
