#!/usr/bin/env bash
# usage: scripts/build.sh DIRECTORY VERSION [static]
# Builds both commands, with further tags from TAGS. The flags keep each binary within 40 MiB, and
# none of them makes the C grammars compile again.
set -euo pipefail
cd "$(dirname "$0")/.."

# The tags leave out gRPC's trace pages with 5 MB of templates, a second zstd, and the HTTP/2 of
# net/http, which gRPC does not use.
tags="grpcnotrace pebblegozstd nethttpomithttp2 ${TAGS:-}"
ldflags="-s -w -funcalign=16 -X main.version=$2"
if [[ ${3:-} == static ]]; then
	# netgo and osusergo avoid the parts of libc that load shared libraries at run time.
	tags+=" netgo osusergo"
	ldflags+=" -linkmode external -extldflags -static"
fi

# Inlining costs space, and gains nothing in dependencies that are off the query and write paths.
cold=(github.com/{gogo,miekg,getsentry,go-jose,coreos,spf13,reeflective,modelcontextprotocol,prometheus}
	github.com/{segmentio/encoding,google/jsonschema-go,minio/minio-go,cockroachdb/errors,boltdb}
	github.com/hashicorp/{memberlist,go-sockaddr,go-msgpack,go-metrics} github.com/grpc-ecosystem
	go.opentelemetry.io gopkg.in go.yaml.in net/{http,rpc} encoding/{gob,xml,asn1} crypto/x509
	runtime/pprof internal/profile google.golang.org/protobuf/{internal/filedesc,reflect/protodesc,types}
	github.com/codegraphdb/codegraph/{gateway,cmd,api/codegraph/admin,query/analysis,cluster/placement}
	github.com/codegraphdb/codegraph/node/{backups,recovery,rebalance,jobs,operators,settings})
gcflags=()
for module in "${cold[@]}"; do gcflags+=("-gcflags=$module/...=-l"); done

go build -tags "$tags" -ldflags "$ldflags" "${gcflags[@]}" -o "$1/" ./cmd/codegraphd ./cmd/cgctl
