#!/usr/bin/env bash
# Prints the size of each binary and fails when one is larger than its bar in docs/size.txt.
# `scripts/size.sh --update` sets the bars to the present sizes plus 2 %, rounded up to 0.1 MB;
# raise a bar only in a commit that says what the bytes buy.
# Each must also stay within 40 MiB with the clients of S3 and OTLP, which nothing uses yet: they are
# linked into copies, through a copy of go.mod.
set -euo pipefail
cd "$(dirname "$0")/.."

BARS=docs/size.txt
MOST=$((40 << 20))
RESERVE=(github.com/minio/minio-go/v7@v7.4.1
	go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp@v1.48.0)

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
cp go.mod go.sum "$tmp"
printf '{"Replace": {"cmd/codegraphd/reserve.go": "%s", "cmd/cgctl/reserve.go": "%s"}}' \
	scripts/reserve.go.txt scripts/reserve.go.txt >"$tmp/overlay.json"
go get -modfile "$tmp/go.mod" "${RESERVE[@]}"
go build -mod=mod -modfile "$tmp/go.mod" -overlay "$tmp/overlay.json" -tags grpcnotrace \
	-ldflags '-s -w' -o "$tmp/" ./cmd/codegraphd ./cmd/cgctl

missed=()
json=()
[[ ${1:-} == --update ]] && update=yes || update=
new="# binary  largest size in bytes (make size)"$'\n'
printf '%-12s %14s %14s %16s %14s\n' binary bytes bar 'with S3 and OTLP' bar
for name in codegraphd cgctl; do
	if [[ ! -f bin/$name ]]; then
		echo "size: bin/$name is not there; run make build" >&2
		exit 1
	fi
	size=$(stat -c %s "bin/$name")
	bar=$(awk -v n="$name" '$1 == n { print $2 }' "$BARS" 2>/dev/null || true)
	if [[ -n $update ]]; then
		bar=$(((size * 102 / 100 / 100000 + 1) * 100000))
		new+="$name $bar"$'\n'
	fi
	reserved=$(stat -c %s "$tmp/$name")
	printf '%-12s %14d %14s %16d %14d\n' "$name" "$size" "${bar:-none}" "$reserved" "$MOST"
	json+=("\"$name\": $size" "\"${name}_with_s3_and_otlp\": $reserved")
	if [[ -z $bar || $size -gt $bar || $reserved -gt $MOST ]]; then
		missed+=("\"$name\"")
	fi
done
[[ -n $update ]] && printf '%s' "$new" >"$BARS"
join() { local IFS=,; echo "$*"; }
echo "{$(join "${json[@]}"), \"missed\": [$(join "${missed[@]}")]}"
if [[ ${#missed[@]} -gt 0 ]]; then
	echo "size: over the bar in $BARS: find what grew, or raise the bar and say why" >&2
	exit 1
fi
