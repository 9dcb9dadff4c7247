#!/usr/bin/env bash
# Tests every SIMD tier of this CPU, the build without assembly, and the other architecture under
# qemu-user. QEMU has no AVX-512: scripts/test-avx512.sh covers CPUs that lack it.
set -euo pipefail
cd "$(dirname "$0")/.."

arch=arm64 emulator=qemu-aarch64 tier=neon
[[ $(go env GOHOSTARCH) != arm64 ]] || arch=amd64 emulator=qemu-x86_64 tier=avx2
command -v "$emulator" >/dev/null || scripts/apt-install.sh qemu-user

# The skipped tests are slow and do not depend on the tier, given that TestTiersAgree passes.
run() { go test -count=1 -skip 'Recall|GivesWay' "$@" ./vector/...; }

echo "== native"
run -v -run 'TestTiersAgree$' | grep -e '--- '
run
echo "== purego"
CODEGRAPH_SIMD=go run -tags purego
echo "== $tier under $emulator"
GOARCH=$arch go vet ./vector/...
GOARCH=$arch CODEGRAPH_SIMD=$tier run -exec "$emulator -cpu max"
