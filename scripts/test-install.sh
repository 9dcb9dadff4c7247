#!/usr/bin/env bash
# Installs HEAD with `go install`, outside the checkout and from a local git URL, checks the
# versions that the commands report, and runs the manual's examples with them.
set -euo pipefail
cd "$(dirname "$0")/.."

module=$(go list -m)
commit=$(git rev-parse HEAD)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git clone -q --bare . "$work/origin.git"
git -C "$work/origin.git" branch -f test-install "$commit"

GOBIN=$work/bin GOPRIVATE=$module GIT_CONFIG_COUNT=1 \
	GIT_CONFIG_KEY_0="url.file://$work/origin.git.insteadOf" GIT_CONFIG_VALUE_0="https://$module" \
	go install -C "$work" "$module/cmd/codegraphd@$commit" "$module/cmd/cgctl@$commit"

want=$(git describe --tags --exact-match --match 'v*' 2>/dev/null || echo "${commit:0:12}")
for name in codegraphd cgctl; do
	got=$("$work/bin/$name" --version)
	echo "$got"
	if [[ $got != *"$want" ]]; then
		echo "test-install: the version should end in $want" >&2
		exit 1
	fi
done
CODEGRAPH_BIN=$work/bin scripts/go.sh test -count=1 ./internal/manual
