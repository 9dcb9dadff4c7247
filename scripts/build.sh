#!/usr/bin/env bash
# usage: scripts/build.sh DIRECTORY VERSION [static]
# Builds both commands, with further tags from TAGS.
set -euo pipefail
cd "$(dirname "$0")/.."

tags=${TAGS:-}
ldflags="-s -w -funcalign=16 -X main.version=$2"
if [[ ${3:-} == static ]]; then
	# netgo and osusergo avoid the parts of libc that load shared libraries at run time.
	tags+=" netgo osusergo"
	ldflags+=" -linkmode external -extldflags -static"
fi

scripts/go.sh build -tags "$tags" -ldflags "$ldflags" -o "$1/" ./cmd/codegraphd ./cmd/cgctl
