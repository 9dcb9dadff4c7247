#!/usr/bin/env bash
# Sourced by the embedding scripts. Sets $cache, where they keep downloads ($EMBED_CACHE overrides
# it), and defines use_python REQUIREMENTS, which installs them there and sets $python.
set -euo pipefail

cache=${EMBED_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/codegraph/embed}
mkdir -p "$cache"

use_python() {
	python=$cache/venv/bin/python
	export PYTHONDONTWRITEBYTECODE=1
	[[ -x $python ]] || python3 -m venv "$cache/venv"
	"$python" -m pip install -q --disable-pip-version-check -r "$1" >&2
}
