#!/usr/bin/env bash
# usage: scripts/chaos.sh cell W7/kill | ci | nightly 3/12 | campaign failover | mutants 1/3 | trials
# Runs cells of the matrix in chaos/cell on real nodes: network namespaces, file systems of their own.
# Needs root and loop mounts. CODEGRAPH_BIN is the directory of the binaries (default bin/), SEED and
# TIME (of the faults) choose the run, ROUNDS the length of a campaign, PARALLEL how many cells run side
# by side, OUT is where runs are kept (default .chaos): what has a verdict at this commit is not run
# again. Nothing else stays behind, whatever ended this. The last line is one JSON object; the exit
# code is 0 only if every verdict is true.
set -euo pipefail
cd "$(dirname "$0")/.."

fail() {
	echo "chaos: $1" >&2
	echo "chaos: remedy: $2" >&2
	echo '{"missed": ["not run"]}'
	exit 1
}

[[ $(uname) == Linux ]] || fail "this needs Linux" "run it in a virtual machine"
[[ $(id -u) == 0 ]] || fail "this makes namespaces and mounts and needs root" "sudo make chaos-ci"
if ! command -v iptables >/dev/null && command -v apt-get >/dev/null; then
	echo "chaos: installing iptables" >&2
	apt-get install -y --no-install-recommends iptables >/dev/null 2>&1 ||
		{ apt-get update && apt-get install -y --no-install-recommends iptables; } >/dev/null 2>&1 ||
		fail "iptables cannot be installed" "install it"
fi
for tool in ip iptables mkfs.ext4 mount flock realpath; do
	command -v "$tool" >/dev/null ||
		fail "$tool is not installed" "apt-get install iproute2 iptables e2fsprogs mount util-linux coreutils"
done
dir=$(mktemp -d "${TMPDIR:-/tmp}/codegraph-chaos-try-XXXXXX")
mkdir "$dir/mnt"
truncate -s 16M "$dir/image"
mkfs.ext4 -q -F "$dir/image"
text=$(unshare --mount --net mount -o loop "$dir/image" "$dir/mnt" 2>&1) || {
	rm -rf --one-file-system "$dir"
	fail "loop devices cannot be mounted here: $text" \
		"run it on a machine or in a container that may mount (CAP_SYS_ADMIN, /dev/loop-control)"
}
rm -rf --one-file-system "$dir"

out=${OUT:-.chaos}
mkdir -p "$out/bin"
exec 9>"$out/lock"
flock -n 9 || fail "another process runs cells into $out" "wait for it, or set OUT to another directory"
from=${CODEGRAPH_BIN:-$PWD/bin}
[[ -x $from/codegraphd ]] || fail "there is no codegraphd in $from" "make build"
# Copies: whoever builds while cells run does not change what they run.
cp "$from/codegraphd" "$out/bin/"
CODEGRAPH_BIN=$(realpath "$out/bin")
export CODEGRAPH_BIN
if [[ ${1:-} == nightly || ${2:-} == */upgrade* ]]; then
	CODEGRAPH_PREVIOUS=$(scripts/previous-release.sh)
	export CODEGRAPH_PREVIOUS
fi
chaos=$CODEGRAPH_BIN/chaos
scripts/go.sh build -o "$chaos" ./chaos/cmd/chaos
# The commit that last changed anything but texts: parts of one night write results between them.
paths=(. ':!*.md' ':!docs')
commit=$(git log -1 --format=%h --abbrev=12 -- "${paths[@]}" 2>/dev/null || echo unknown)
if [[ -n $(git status --porcelain --untracked-files=no -- "${paths[@]}" 2>/dev/null) ]]; then
	commit+=-dirty-$(git diff HEAD -- "${paths[@]}" | sha256sum | cut -c1-8)
fi
# Seeds differ from commit to commit, and stay when only texts have changed.
commits=$(git rev-list --count "${commit%-dirty*}" 2>/dev/null || echo 0)
# A cell takes about half a processor, and is to have some room.
parallel=${PARALLEL:-$((($(nproc) * 3 + 1) / 2))}

case ${1:-} in
cell)
	exec "$chaos" cell --cell "${2:?a cell, e.g. W7/kill}" --seed "${SEED:-1}" \
		--time "${TIME:-45s}" --parallel "$parallel" --commit "$commit" --root "$out" \
		${RECORD:+--results chaos/RESULTS.md}
	;;
ci)
	scripts/go.sh test -tags chaosroot -count=1 ./chaos/rig || fail "the faults do nothing" "read what is above"
	code=0
	"$chaos" ci --commits "$commits" --seed "${SEED:-$commits}" --time "${TIME:-30s}" \
		--parallel "$parallel" --budget 10m --commit "$commit" --root "$out" || code=$?
	echo "chaos: $SECONDS s" >&2
	exit $code
	;;
nightly)
	exec "$chaos" nightly --part "${2:?a part, e.g. 3/12}" --seed "${SEED:-$commits}" \
		--time "${TIME:-90s}" --parallel "$parallel" --budget "${BUDGET:-0}" --commit "$commit" \
		--root "$out" --results chaos/RESULTS.md
	;;
campaign)
	kind=${2:?failover, stall, restart, power or kill9}
	case $kind in
	failover) rounds=100 ;;
	power) rounds=50 ;;
	kill9) rounds=200 ;;
	stall) rounds=20 ;;
	restart) rounds=3 ;;
	*) fail "there is no campaign $kind" "failover, stall, restart, power or kill9" ;;
	esac
	exec "$chaos" campaign --kind "$kind" --campaign-rounds "${ROUNDS:-$rounds}" \
		--seed "${SEED:-$commits}" --clean 5s --parallel "$parallel" --budget "${BUDGET:-17m}" \
		--commit "$commit" --root "$out"
	;;
mutants)
	export CODEGRAPH_BIN_BUG=$CODEGRAPH_BIN/chaosbug
	mkdir -p "$CODEGRAPH_BIN_BUG"
	scripts/go.sh build -tags chaosbug -o "$CODEGRAPH_BIN_BUG/" ./cmd/codegraphd
	scripts/go.sh test -tags chaosbug -c -o "$CODEGRAPH_BIN_BUG/sim.test" ./chaos/sim
	scripts/go.sh test -c -o "$CODEGRAPH_BIN/sim.test" ./chaos/sim
	exec "$chaos" mutants --part "${2:-1/1}" --bugs "${BUGS:-}" --seeds "${SEEDS:-3}" \
		--parallel "$parallel" --budget "${BUDGET:-0}" --commit "$commit" --root "$out" --results chaos/RESULTS.md
	;;
trials)
	scripts/go.sh test -c -o "$CODEGRAPH_BIN/sim.test" ./chaos/sim
	exec "$chaos" mutants --plant=false --bugs "${BUGS:-}" --seeds "${SEEDS:-1}" \
		--parallel "$parallel" --commit "$commit" --root "$out"
	;;
*)
	fail "there is no part ${1:-}" "scripts/chaos.sh cell W7/kill | ci | nightly 3/12 | campaign failover | mutants 1/3 | trials"
	;;
esac
