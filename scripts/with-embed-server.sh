#!/usr/bin/env bash
# usage: scripts/with-embed-server.sh COMMAND [ARG...]
# Runs COMMAND while llama-server serves all-MiniLM-L6-v2 on a free loopback port. COMMAND gets:
#   CODEGRAPH_TEST_EMBED_URL  the base URL, as in openai:all-MiniLM-L6-v2@$CODEGRAPH_TEST_EMBED_URL
#   CODEGRAPH_TEST_PYTHON     a Python with embed/testdata/requirements.txt
# A llama-server on the PATH is used; otherwise micromamba installs one.
set -euo pipefail
(($#)) || { echo "usage: $0 COMMAND [ARG...]" >&2; exit 2; }
root=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=scripts/embed-env.sh
source "$root/scripts/embed-env.sh"
use_python "$root/embed/testdata/requirements.txt"

server=$(command -v llama-server || echo "$cache/llama/bin/llama-server")
if [[ ! -x $server ]]; then
	command -v micromamba >/dev/null || { echo "install llama.cpp or micromamba" >&2; exit 1; }
	micromamba create -q -y -p "$cache/llama" -c conda-forge 'llama.cpp=*=cpu*' >&2
fi
model=$cache/all-MiniLM-L6-v2.gguf
if [[ ! -e $model ]]; then
	"$python" "$root/embed/testdata/to_gguf.py" "$model.$$" >&2
	mv "$model.$$" "$model"
fi

port=$("$python" -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
log=$(mktemp)
"$server" --embeddings -m "$model" --alias all-MiniLM-L6-v2 --host 127.0.0.1 --port "$port" \
	--threads "${EMBED_THREADS:-1}" >"$log" 2>&1 &
pid=$!
trap 'kill $pid 2>/dev/null || true; wait $pid || true; rm -f "$log"' EXIT
deadline=$((SECONDS + 120))
until curl -fs --noproxy '*' -m 5 -o /dev/null "http://127.0.0.1:$port/health"; do
	if ! kill -0 $pid 2>/dev/null || ((SECONDS > deadline)); then
		tail -n 20 "$log" >&2
		echo "llama-server did not start" >&2
		exit 1
	fi
	sleep 0.2
done
CODEGRAPH_TEST_EMBED_URL=http://127.0.0.1:$port/v1 CODEGRAPH_TEST_PYTHON=$python "$@"
