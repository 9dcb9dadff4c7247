#!/usr/bin/env bash
# usage: [REPO=dir] [MODEL=spec] [TUNE=1] scripts/eval-search.sh EVAL_DIR
# Measures search quality on REPO, or else on the data sets in EVAL_DIR and the repositories of
# bench/searcheval/repositories.txt.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/embed-env.sh
source scripts/embed-env.sh

args=(-model "${MODEL:-builtin}" "-tune=${TUNE:-0}")
if [[ -n ${REPO:-} ]]; then
	args+=("$REPO")
else
	if [[ -d $1 ]]; then
		args+=(-data "$1")
	else
		echo "eval-search: $1 does not exist; evaluating the repositories only" >&2
	fi
	dirs=$(scripts/fetch-packages.sh bench/searcheval/repositories.txt "$cache/packages")
	mapfile -t -O "${#args[@]}" args <<<"$dirs"
fi
go run ./bench/searcheval "${args[@]}"
