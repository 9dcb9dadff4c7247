#!/usr/bin/env bash
# Installs hnswlib and Faiss for `make bench-vector` into ${INPUTS:-.inputs}/peers/vector.
set -euo pipefail
cd "$(dirname "$0")/.."

venv=${INPUTS:-.inputs}/peers/vector
requirements=bench/vectors/requirements.txt
command -v g++ >/dev/null || scripts/apt-install.sh g++

# hnswlib is compiled for this CPU, so another CPU needs another build.
stamp=$({ cat "$requirements" && g++ -march=native -dM -E - </dev/null | sort; } | cksum)
[[ $(cat "$venv/stamp" 2>/dev/null) != "$stamp" ]] || exit 0

python3 -c 'import ensurepip, sysconfig; open(sysconfig.get_path("include") + "/Python.h")' \
	2>/dev/null || scripts/apt-install.sh python3-venv python3-dev
python3 -m venv --clear "$venv"
flags='-O3 -march=native -DNDEBUG -g0'
CFLAGS=$flags CXXFLAGS=$flags "$venv/bin/pip" install --quiet --no-cache-dir --no-binary hnswlib \
	--requirement "$requirements"
echo "$stamp" >"$venv/stamp"
