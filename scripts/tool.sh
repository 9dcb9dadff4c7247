#!/usr/bin/env bash
# usage: scripts/tool.sh golangci-lint|gotestsum|grpcurl|mypy|schemathesis
# Prints the path of a pinned tool, installing it into the user's cache on first use. Go tools come
# prebuilt from conda-forge if it has them and micromamba is available,
# and are compiled otherwise.
set -euo pipefail

name=${1:-}
case $name in
golangci-lint) version=2.12.2 package=github.com/golangci/golangci-lint/v2/cmd/golangci-lint ;;
gotestsum) version=1.13.0 package=gotest.tools/gotestsum ;;
grpcurl) version=1.9.3 package=github.com/fullstorydev/grpcurl/cmd/grpcurl ;;
mypy) version=1.18.2 ;;
schemathesis) version=4.32.5 ;;
*)
	echo "tool: unknown tool '$name'" >&2
	exit 2
	;;
esac
dir=${XDG_CACHE_HOME:-$HOME/.cache}/codegraph/tools/$name-$version

if [[ ! -x $dir/bin/$name ]]; then
	echo "tool: installing $name $version into $dir"
	if [[ $name == mypy ]]; then
		python3 -m venv "$dir"
		# mypy needs the types of the libraries that our scripts import.
		"$dir/bin/pip" install -q "mypy==$version" \
			faiss-cpu==1.16.1 huggingface_hub==2.8.0 numpy==2.4.6 onnxruntime==1.32.0 safetensors==0.8.0 tokenizers==0.23.3
	elif [[ $name == schemathesis ]]; then
		python3 -m venv "$dir"
		"$dir/bin/pip" install -q "schemathesis==$version"
	elif [[ $name == gotestsum ]] || ! command -v micromamba >/dev/null ||
		! micromamba create -q -y -p "$dir" -c conda-forge --no-deps "$name=$version"; then
		GOBIN=$dir/bin go install "$package@v$version"
	fi
fi >&2
echo "$dir/bin/$name"
