#!/usr/bin/env bash
# usage: scripts/dist.sh VERSION [ARCH...]
# Builds a static Linux archive for each architecture (default: this machine's) and SHA256SUMS into
# dist/. Another architecture needs a C cross compiler: CC_arm64 or CC_amd64, by default Debian's.
set -euo pipefail
cd "$(dirname "$0")/.."

version=${1:?version}
shift
[[ $# -gt 0 ]] || set -- "$(go env GOHOSTARCH)"

stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
mkdir -p dist
archives=()
for arch in "$@"; do
	case linux/$arch in
	"$(go env GOHOSTOS)/$(go env GOHOSTARCH)") cc=$(go env CC) ;;
	linux/amd64) cc=${CC_amd64:-x86_64-linux-gnu-gcc} ;;
	linux/arm64) cc=${CC_arm64:-aarch64-linux-gnu-gcc} ;;
	*)
		echo "dist: unsupported architecture '$arch'; use amd64 or arm64" >&2
		exit 2
		;;
	esac
	if ! command -v "${cc%% *}" >/dev/null; then
		echo "dist: C compiler $cc not found; install it or set CC_$arch" >&2
		exit 1
	fi
	name=codegraph-$version-linux-$arch
	CC=$cc CGO_ENABLED=1 GOOS=linux GOARCH=$arch scripts/build.sh "$stage/$name" "$version" static
	dynamic=$(readelf -d "$stage/$name"/*)
	if [[ $dynamic == *NEEDED* ]]; then
		echo "dist: the $arch binaries are not static" >&2
		exit 1
	fi
	git ls-files -z LICENSE NOTICE THIRD_PARTY_NOTICES ':(glob)*.md' docs deploy 'api/*.proto' \
		api/service_config.json | xargs -0 cp --parents -t "$stage/$name"
	tar -C "$stage" --sort=name --owner=0 --group=0 --numeric-owner \
		--mtime="@$(git log -1 --format=%ct)" -cf - "$name" | gzip -n >"dist/$name.tar.gz"
	archives+=("$name.tar.gz")
done
cd dist
sha256sum "${archives[@]}" | tee SHA256SUMS
