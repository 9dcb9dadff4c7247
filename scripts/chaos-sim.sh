#!/usr/bin/env bash
# Simulates SEEDS clusters from seed FROM on, and those that once failed. The last line is the
# summary as JSON. Histories of seeds that fail are kept. More than LIMIT misses the bar, but not in
# continuous integration, whose machine may be busy: there the time is only told.
set -euo pipefail
cd "$(dirname "$0")/.."

seeds=${1:-500} from=${2:-1}
limit=${LIMIT:-3m}
if [[ ${CI:-} == true ]]; then
	echo "bar: $limit of wall time, no gate here"
	limit=0
fi
out=$(mktemp -d)
status=0
scripts/go.sh test ./chaos/sim -run '^TestSim$' -v -count=1 -timeout=60m -seeds "$seeds" -from "$from" \
	-limit "$limit" -report "$out/summary.json" -keep "$out" || status=$?
if [[ ! -s $out/summary.json ]]; then
	echo '{"missed": ["the simulation did not come to its end"]}'
	exit 1
fi
if [[ $status -ne 0 ]]; then
	echo "histories of seeds that failed: $out" >&2
fi
cat "$out/summary.json"
exit "$status"
