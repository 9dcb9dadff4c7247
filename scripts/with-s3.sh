#!/usr/bin/env bash
# usage: scripts/with-s3.sh COMMAND [ARG...]
# Runs COMMAND while SeaweedFS serves the S3 bucket "backups" on a free loopback port. COMMAND gets
# the endpoint in CODEGRAPH_TEST_S3 and static keys in the AWS variables.
# A weed on the PATH is used; otherwise micromamba installs one.
set -euo pipefail
(($#)) || { echo "usage: $0 COMMAND [ARG...]" >&2; exit 2; }

cache=${XDG_CACHE_HOME:-$HOME/.cache}/codegraph/seaweedfs
weed=$(command -v weed || echo "$cache/bin/weed")
if [[ ! -x $weed ]]; then
	command -v micromamba >/dev/null || { echo "install SeaweedFS or micromamba" >&2; exit 1; }
	micromamba create -q -y -p "$cache" -c conda-forge seaweedfs=4.18 >&2
fi

unset "${!AWS_@}"
export AWS_ACCESS_KEY_ID=test-access AWS_SECRET_ACCESS_KEY=test-secret-key AWS_REGION=us-east-1
export AWS_EC2_METADATA_DISABLED=true AWS_SHARED_CREDENTIALS_FILE=/dev/null

read -ra port < <(python3 -c 'import socket
print(*(s.getsockname()[1] for s in [socket.create_server(("127.0.0.1", 0)) for _ in range(8)]))')
dir=$(mktemp -d)
"$weed" -logtostderr server -s3 -dir="$dir" -ip=127.0.0.1 -ip.bind=127.0.0.1 \
	-master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=256 -volume.max=64 \
	-master.port="${port[0]}" -master.port.grpc="${port[1]}" \
	-volume.port="${port[2]}" -volume.port.grpc="${port[3]}" \
	-filer.port="${port[4]}" -filer.port.grpc="${port[5]}" -filer.localSocket="$dir/filer.sock" \
	-s3.port="${port[6]}" -s3.port.grpc="${port[7]}" -s3.localSocket="$dir/s3.sock" \
	-s3.port.iceberg=0 >"$dir/log" 2>&1 &
pid=$!
trap 'kill -KILL $pid 2>/dev/null || true; wait $pid 2>/dev/null || true; rm -rf "$dir"' EXIT

export CODEGRAPH_TEST_S3=http://127.0.0.1:${port[6]}
deadline=$((SECONDS + 120))
until curl -fs --noproxy '*' -m 20 -o /dev/null -X PUT --aws-sigv4 "aws:amz:$AWS_REGION:s3" \
	-u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
	"$CODEGRAPH_TEST_S3/backups"; do
	if ! kill -0 $pid 2>/dev/null || ((SECONDS > deadline)); then
		tail -n 20 "$dir/log" >&2
		echo "SeaweedFS did not start" >&2
		exit 1
	fi
	sleep 0.2
done
"$@"
