#!/usr/bin/env bash
# usage: scripts/train-embed.sh EVAL_DIR [TRAIN.PY OPTION...]
# Trains embed/builtin.bin from embed/train/corpus.txt, leaving out what is also in the CoSQA set of
# EVAL_DIR. Needs go, python3, npm, mvn and cargo. Packages and extracted pairs are cached: remove
# the pairs directory after changing the extraction or Symbol.Text.
set -euo pipefail
excluded=$(realpath -e "$1/cosqa-documents.jsonl")
shift
cd "$(dirname "$0")/.."
# shellcheck source=scripts/embed-env.sh
source scripts/embed-env.sh
use_python embed/train/requirements.txt
export OPENBLAS_NUM_THREADS=1 # threads would change the order of sums

work=$cache/train
mkdir -p "$work/pairs"
go build -o "$work/train" ./embed/train
scripts/fetch-packages.sh embed/train/corpus.txt "$cache/packages" | LC_ALL=C sort >"$work/packages"
pairs=()
while read -r dir; do
	file=$work/pairs/${dir##*/}.json
	if [[ ! -e $file ]]; then
		echo "extracting ${dir##*/}" >&2
		"$work/train" pairs "$dir/" "$file.new"
		mv "$file.new" "$file"
	fi
	pairs+=("$file")
done <"$work/packages"

ln -sf "$excluded" "$work/excluded.jsonl"
"$python" embed/train/teacher.py english "$work"
"$work/train" features "$work" "${pairs[@]}"
"$python" embed/train/teacher.py distill "$work"
"$python" embed/train/train.py "$work" embed/builtin.bin "$@"
echo "wrote embed/builtin.bin; go test ./embed -run BuiltinID prints the new ID if it changed"
