#!/usr/bin/env bash
# usage: scripts/previous-release.sh [COMMIT]
# Prints the directory of a release in compat/RELEASES, by default the latest, with its source and
# with its binaries in bin/. It is built once, into the user's cache.
set -euo pipefail
cd "$(dirname "$0")/.."

if ! commit=$(grep "^${1:-}" compat/RELEASES | tail -n 1); then
	echo "${1:-} is not a commit in compat/RELEASES" >&2
	exit 1
fi
dir=${XDG_CACHE_HOME:-$HOME/.cache}/codegraph/compat/$commit

# Checkouts share the cache, and a binary exists before it is complete.
mkdir -p "$dir"
exec 9>"$dir.lock"
flock 9

if [[ ! -x $dir/bin/codegraphd || ! -x $dir/bin/cgctl ]]; then
	if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
		echo "commit $commit is not in this clone; run git fetch --unshallow"
		exit 1
	fi
	echo "building ${commit:0:7} in $dir"
	git archive "$commit" | tar -x -C "$dir"
	make --no-print-directory -C "$dir" build VERSION="${commit:0:7}"
fi >&2
echo "$dir"
