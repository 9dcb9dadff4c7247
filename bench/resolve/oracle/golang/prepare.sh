#!/usr/bin/env bash
# usage: prepare.sh CACHE [REPO]; see scripts/eval-resolve.sh
# Needs the go command and the Go module proxy. SET=other takes modules that nobody tuned for,
# SET="module@version ..." any others.
set -euo pipefail

SCIP_GO=v0.2.9

# Programs, storage, generics, a web framework. The others: consensus, gossip, metrics, rendering.
pinned=(
	github.com/spf13/cobra@v1.10.2
	go.etcd.io/bbolt@v1.5.0
	github.com/samber/lo@v1.53.0
	github.com/gin-gonic/gin@v1.12.0
)
other=(
	github.com/hashicorp/raft@v1.7.3
	github.com/hashicorp/memberlist@v0.5.4
	github.com/prometheus/client_golang@v1.25.0
	github.com/yuin/goldmark@v1.8.7
)

cache=$1
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../steps.sh"
export GOFLAGS=-mod=mod GOWORK=off

# tools builds the oracle, and scip-go, which gives the keys of definitions.
tools() {
	step "building the oracle for Go" go build -C "$here" -o "$cache/bin/oracle" .
	[[ -x $cache/bin/scip-go ]] || GOBIN=$cache/bin GOFLAGS='' step "building scip-go" \
		go install "github.com/scip-code/scip-go/cmd/scip-go@$SCIP_GO"
}

judge() { ask "$cache/$1" "$cache/bin/oracle" -scip-go "$cache/bin/scip-go"; }

tools
if [[ -n ${2:-} ]]; then
	name=repo-$(basename "$2")
	rm -rf "${cache:?}/$name"
	mkdir -p "$cache/$name/src" # a copy, for the go command may complete go.sum
	tar -C "$2" --exclude=./.git --exclude=./.eval -cf - . | tar -C "$cache/$name/src" -xf -
	judge "$name"
	exit
fi
case ${SET:-} in
'') modules=("${pinned[@]}") ;;
applications) modules=(github.com/junegunn/fzf@v0.56.3 github.com/gotify/server/v2@v2.6.1) ;;
other) modules=("${other[@]}") ;;
*) read -ra modules <<<"$SET" ;;
esac
for module in "${modules[@]}"; do
	name=${module%@*}
	name=$(basename "${name%/v[2-9]}")@${module#*@}
	if [[ ! -d $cache/$name/src ]]; then
		step "fetching $module" go -C "$cache" mod download "$module"
		json=$(go -C "$cache" mod download -json "$module")
		mkdir -p "$cache/$name"
		rm -rf "$cache/$name/src.new"
		cp -r "$(sed -n 's/^\t"Dir": "\(.*\)",$/\1/p' <<<"$json")" "$cache/$name/src.new"
		chmod -R u+w "$cache/$name/src.new"
		mv "$cache/$name/src.new" "$cache/$name/src"
	fi
	judge "$name"
done
