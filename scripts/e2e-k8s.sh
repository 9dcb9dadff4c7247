#!/usr/bin/env bash
# usage: scripts/e2e-k8s.sh IMAGE-TAG [TEST-PATTERN]
# Runs the Kubernetes tests of internal/deploytest with the images in dist/. They get private
# network, mount and process namespaces, so nothing can reach this machine's network or outlive
# them. Needs root. The logs are kept if a test fails.
set -euo pipefail
cd "$(dirname "$0")/.."

[[ $EUID == 0 ]] || { echo "e2e-k8s: creating namespaces needs root" >&2; exit 1; }
export E2E_IMAGE_TAG=${1:?image tag}
scripts/apt-install.sh iproute2 openssl umoci util-linux
PATH=$(scripts/deploy-tool.sh etcd helm kube-apiserver kube-controller-manager kubectl)
CODEGRAPH_FIRST=$(scripts/previous-release.sh "$(head -n 1 compat/RELEASES)")
CODEGRAPH_PREVIOUS=$(scripts/previous-release.sh)
E2E_WORK=$(mktemp -d)
export CODEGRAPH_FIRST CODEGRAPH_PREVIOUS E2E_WORK
unset HTTP_PROXY HTTPS_PROXY http_proxy https_proxy
scripts/go.sh test -tags k8s -c -o "$E2E_WORK/test" ./internal/deploytest

cd internal/deploytest
# shellcheck disable=SC2016 # expanded by the inner shell
unshare --net --mount --pid --fork --kill-child --mount-proc bash -euc '
	mount -t tmpfs tmpfs /run
	ip link set lo up
	ip link add br0 address 02:00:00:00:00:01 type bridge
	ip addr add 10.88.0.1/16 dev br0
	ip link set br0 up
	"$E2E_WORK/test" -test.v -test.timeout=40m -test.run="$0"; exit' "${2:-.}" ||
	{ echo "e2e-k8s: the logs are in $E2E_WORK" >&2; exit 1; }
rm -rf --one-file-system "$E2E_WORK"
