#!/usr/bin/env bash
# usage: scripts/test-changed.sh BASE
# Tests what differs from the commit BASE: the changed packages, those that import them, and the
# slices of the full tier that the changed paths select. LIST=1 only prints these.
set -euo pipefail
cd "$(dirname "$0")/.."

base=$(git rev-parse --quiet --verify "${1:-}^{commit}") || {
	echo "test-changed: '${1:-}' is not a commit; use make test-changed BASE=origin/main" >&2
	exit 2
}
changed=$(git diff --name-only --no-renames "$base" && git ls-files --others --exclude-standard)

# Tests of binaries have no imports to follow, so paths select them.
slices=()
while read -r slice paths; do
	if grep -v '\.md$' <<<"$changed" | grep -E "^($paths)" >/dev/null; then slices+=("$slice"); fi
done <<'END'
platforms   vector/|ingest/tables/
drift       ingest/
tck-sim-all query/|txn/|shard/
aged-all    node/|query/|shard/|backup/|gateway/
compat-all  api/|graph/|compat/|backup/|raftlog/|cluster/|shard/
upgrade     compat/|cmd/cgctl/rollout/|node/version
e2e         e2e/|cmd/|node/|cluster/|[^/]*\.go$
rebalance   cluster/placement/|node/(rebalance|operators|reshard)
security    node/(auth|scope|secrets|security)|cluster/access/|internal/certs/
backup      backup/|node/(backups|recovery)/
gateway     gateway/
deploy      deploy/|\.github/|Dockerfile
install     go\.mod|Makefile|scripts/
cells       chaos/|raftlog/|shard/|txn/|node/(group|txns|transport|closed|reads|views)/
END

# A file belongs to the nearest package above it, which covers test data and embedded files.
module=$(go list -m)
packages=$(scripts/go.sh list -e -test -f '{{.ImportPath}} {{join .Deps " "}}' ./... |
	sed -E "s| \[[^]]*\]||g; s|$module|.|g" | CHANGED=$changed awk '
	{ known[$1] } $1 ~ /\.test$/ { tests[$1] = $0 " " }
	END {
		for (i = split(ENVIRON["CHANGED"], files, "\n"); i > 0; i--) {
			dir = "./" files[i]
			all = all || files[i] ~ /^go\.(mod|sum)$/
			if (files[i] ~ /^docs\//) touched["./internal/manual"]
			do sub(/\/[^\/]*$/, "", dir); while (dir != "." && !(dir in known))
			if (dir != "." || files[i] ~ /^[^\/]*\.go$/) touched[dir]
		}
		for (test in tests) {
			name = substr(test, 1, length(test) - 5)
			hit = all || name == "./internal/lint" || name in touched
			for (dir in touched) hit = hit || index(tests[test], " " dir " ")
			if (hit && name != "./e2e") print name
		}
	}' | sort)

echo "packages: ${packages//$'\n'/ }"
echo "slices: ${slices[*]:-none}"
[[ -z ${LIST:-} ]] || exit 0
make test TEST="${packages//$'\n'/ }"
[[ ${#slices[@]} -eq 0 ]] || .ci/run "${slices[@]}"
