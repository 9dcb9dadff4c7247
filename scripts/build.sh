#!/usr/bin/env bash
# usage: scripts/build.sh DIRECTORY VERSION [static]
# Builds both commands, with further tags from TAGS. The flags keep each binary within 40 MiB, and
# none of them makes the C grammars compile again.
set -euo pipefail
cd "$(dirname "$0")/.."

# grpcnotrace leaves out gRPC's trace pages with 5 MB of templates, and pebblegozstd a second zstd.
tags="grpcnotrace pebblegozstd ${TAGS:-}"
ldflags="-s -w -funcalign=16 -X main.version=$2"
if [[ ${3:-} == static ]]; then
	# netgo and osusergo avoid the parts of libc that load shared libraries at run time.
	tags+=" netgo osusergo"
	ldflags+=" -linkmode external -extldflags -static"
fi

# Inlining costs space, and gains nothing in dependencies that are off the query and write paths.
cold=(github.com/{gogo,miekg,getsentry,go-jose,coreos,spf13,reeflective,modelcontextprotocol}
	github.com/{segmentio/encoding,google/jsonschema-go,minio/minio-go,cockroachdb/errors}
	github.com/hashicorp/{memberlist,go-sockaddr} github.com/grpc-ecosystem go.opentelemetry.io
	gopkg.in go.yaml.in github.com/codegraphdb/codegraph/{gateway,cmd,api/codegraph/admin}
	github.com/codegraphdb/codegraph/query/analysis)
gcflags=()
for module in "${cold[@]}"; do gcflags+=("-gcflags=$module/...=-l"); done

go build -tags "$tags" -ldflags "$ldflags" "${gcflags[@]}" -o "$1/" ./cmd/codegraphd ./cmd/cgctl
