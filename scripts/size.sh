#!/usr/bin/env bash
# Prints the size of each binary and fails if one exceeds its limit.
set -euo pipefail
cd "$(dirname "$0")/.."

declare -A limits=([codegraphd]=$((40 << 20)) [cgctl]=$((64 << 20)))

json=
missed=
printf '%-12s %14s %14s\n' binary bytes limit
for name in codegraphd cgctl; do
	if [[ ! -f bin/$name ]]; then
		echo "size: bin/$name is missing; run make build" >&2
		exit 1
	fi
	size=$(($(wc -c <"bin/$name")))
	printf '%-12s %14d %14d\n' "$name" "$size" "${limits[$name]}"
	json+="\"$name\": $size, "
	if [[ $size -gt ${limits[$name]} ]]; then
		missed+="${missed:+,}\"$name\""
	fi
done
echo "{$json\"missed\": [$missed]}"
[[ -z $missed ]]
