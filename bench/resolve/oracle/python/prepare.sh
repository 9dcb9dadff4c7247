#!/usr/bin/env bash
# usage: prepare.sh CACHE [REPO]
# Asks Python's parser and Pyright about pinned distributions from the package index, or about REPO;
# see scripts/eval-resolve.sh. Needs Python 3.11, pip, Node and npm. SET=other takes distributions
# that nobody tuned for, SET="name==version ..." any others.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=$1
. "$here/../steps.sh"

# Typed and not, classes and functions, libraries and frameworks.
case ${SET:-} in
'') sources=(flask==3.0.3 requests==2.32.3 toolz==0.12.1 scrapy==2.11.2) ;;
applications) sources=(flower==2.0.1 httpie==3.2.4 django-helpdesk==1.3.0) ;;
other) sources=(jinja2==3.1.4 boltons==24.0.0 httpx==0.27.0) ;;
*) read -ra sources <<<"$SET" ;;
esac

if [[ ! -d $cache/tools/node_modules/@sourcegraph/scip-python ]]; then
	mkdir -p "$cache/tools"
	cp "$here/package.json" "$cache/tools/"
	step "installing scip-python" npm install --prefix "$cache/tools" --no-audit --no-fund \
		--no-progress --loglevel=error
fi
export SCIP_PYTHON=$cache/tools

judge() { ask "$1" python3 "$here/oracle.py"; }

if [[ -n ${2:-} ]]; then
	dir=$cache/repo-$(printf '%s' "$2" | sha256sum | cut -c1-12)
	mkdir -p "$dir"
	ln -sfn "$2" "$dir/src"
	rm -f "$dir/oracle.jsonl" # it may have changed
	judge "$dir"
	exit
fi

for source in "${sources[@]}"; do
	dir=$cache/${source/==/-}
	if [[ ! -d $dir/src ]]; then
		rm -rf "$dir" "$cache/download"
		# only this one as a source: what pip builds to read its metadata may be binary
		step "fetching $source" python3 -m pip download --quiet --disable-pip-version-check --no-deps \
			--no-binary "${source%%=*}" --dest "$cache/download" "$source"
		mkdir -p "$dir/src.new"
		tar -xzf "$cache"/download/*.tar.gz -C "$dir/src.new" --strip-components 1
		mv "$dir/src.new" "$dir/src"
		rm -rf "$cache/download"
	fi
	judge "$dir"
done
