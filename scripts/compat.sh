#!/usr/bin/env bash
# Checks this tree against the release named in compat/PREVIOUS: protobuf and Go API diffs, then the
# tests in compat/, which run that release's binaries. They are built once into the user's cache.
set -euo pipefail
cd "$(dirname "$0")/.."

APIDIFF=golang.org/x/exp/cmd/apidiff@v0.0.0-20261121134650-e1094eeca1b5
old=$(scripts/previous-release.sh)

if [[ ! -f $old/built ]]; then
	mkdir -p "$old/api-exports"
	GOBIN=$old/bin go install "$APIDIFF"
	(
		cd "$old"
		go list . ./graph/... ./api/... >packages
		while read -r package; do
			bin/apidiff -w "api-exports/${package//\//_}" "$package"
		done <packages
	)
	touch "$old/built"
fi

echo "compat: protobuf"
bin/tools/node_modules/.bin/buf breaking --against "$old"

echo "compat: Go API"
broken=$(while read -r package; do
	"$old/bin/apidiff" -incompatible "$old/api-exports/${package//\//_}" "$package" |
		sed "s|^|$package: |" || exit
done <"$old/packages")
if [[ -n $broken ]]; then
	echo "$broken" >&2
	exit 1
fi

echo "compat: clusters"
mkdir -p "$old/compatclient"
cp compat/testdata/client/main.go "$old/compatclient/"
go build -C "$old" -tags grpcnotrace -o bin/client ./compatclient
go build -tags grpcnotrace -o /dev/null ./compat/testdata/client
CODEGRAPH_PREVIOUS=$old go test -tags compat -count=1 -timeout 15m "$@" ./compat
