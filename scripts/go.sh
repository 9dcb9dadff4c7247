#!/usr/bin/env bash
# usage: scripts/go.sh build|test|run|vet|list|flags [-tags TAG,...] [ARG...]
# Runs go with the flags of the released binaries, plus the given tags. Binaries and tests then share
# compiled packages, and tests run the code that ships. No flag makes the C grammars compile again.
# "flags" prints them in the form of GOFLAGS, for tools that call go themselves.
# If TEST_EVENTS names a directory, the result and time of each test are recorded there.
set -euo pipefail

command=${1:?build, test, run, vet, list or flags}
shift

# These leave out gRPC's trace pages with 5 MB of templates, a second zstd, and the HTTP/2 of
# net/http, which gRPC does not use.
tags=grpcnotrace,pebblegozstd,nethttpomithttp2
if [[ ${1:-} == -tags ]]; then
	tags+=,${2// /,}
	shift 2
fi

# Inlining costs space, and gains nothing in packages that are off the query and write paths.
cold=(github.com/{gogo,miekg,getsentry,go-jose,coreos,spf13,reeflective,modelcontextprotocol,prometheus}
	github.com/{segmentio/encoding,google/jsonschema-go,minio/minio-go,cockroachdb/errors,boltdb}
	github.com/hashicorp/{memberlist,go-sockaddr,go-msgpack,go-metrics} github.com/grpc-ecosystem
	go.opentelemetry.io gopkg.in go.yaml.in net/{http,rpc} encoding/{gob,xml,asn1} crypto/x509
	runtime/pprof internal/profile google.golang.org/protobuf/{internal/filedesc,reflect/protodesc,types}
	github.com/codegraphdb/codegraph/{gateway,cmd,api/codegraph/admin,cluster/placement}
	github.com/codegraphdb/codegraph/query/{analysis,link}
	github.com/codegraphdb/codegraph/node/{backups,recovery,rebalance,jobs,operators,settings})
gcflags=()
for module in "${cold[@]}"; do gcflags+=("-gcflags=$module/...=-l"); done

if [[ $command == flags ]]; then
	echo "-tags=$tags ${gcflags[*]}"
	exit
fi
if [[ $command == test && -n ${TEST_EVENTS:-} && " $* " != *' -c '* ]]; then
	format=standard-quiet
	[[ " $* " != *' -v '* ]] || format=standard-verbose
	exec "$("$(dirname "$0")/tool.sh" gotestsum)" --format "$format" --hide-summary skipped \
		--jsonfile "$TEST_EVENTS/$$.json" --raw-command -- \
		go test -json -tags "$tags" "${gcflags[@]}" "$@"
fi
exec go "$command" -tags "$tags" "${gcflags[@]}" "$@"
