#!/usr/bin/env bash
# Prints the directory of the release named in compat/PREVIOUS, with its binaries in bin/. It is
# built once, into the user's cache.
set -euo pipefail
cd "$(dirname "$0")/.."

previous=$(<compat/PREVIOUS)
old=${XDG_CACHE_HOME:-$HOME/.cache}/codegraph/compat/$previous

if [[ ! -x $old/bin/codegraphd || ! -x $old/bin/cgctl ]]; then
	if ! git cat-file -e "$previous^{commit}" 2>/dev/null; then
		echo "commit $previous is not in this clone; run git fetch --unshallow"
		exit 1
	fi
	echo "building ${previous:0:7} in $old"
	mkdir -p "$old"
	git archive "$previous" | tar -x -C "$old"
	make --no-print-directory -C "$old" build VERSION="${previous:0:7}"
fi >&2
echo "$old"
