#!/usr/bin/env bash
# usage: LANGUAGE=c|cpp prepare.sh CACHE [REPO]
# Asks libclang 14 about C or C++ sources from Debian, or about REPO; see scripts/eval-resolve.sh.
# Needs Python 3 with pip, a C compiler with its headers, and apt-get. SET=other takes a second set
# of sources, SET="name name" any of Debian's.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=$1
. "$here/../steps.sh"
language=${LANGUAGE:-$(basename "$cache")}

case ${SET:-}/$language in
/c) sources=(zlib lua5.4 lz4) ;;
/cpp) sources=(tinyxml2 leveldb re2) ;;
other/c) sources=(libzstd cjson expat libyaml jansson) ;;
other/cpp) sources=(yaml-cpp libjsoncpp double-conversion) ;;
*) read -ra sources <<<"$SET" ;;
esac

tools=$cache/tools
if [[ ! -d $tools/clang ]]; then
	step "installing libclang" python3 -m pip install --quiet --disable-pip-version-check \
		--target "$tools" libclang==14.0.6
fi
if [[ ! -d $tools/headers ]]; then # the compiler's own: stddef.h and the like
	rm -rf "$tools/deb" && mkdir -p "$tools/deb"
	(cd "$tools/deb" && step "fetching libclang's headers" apt-get download -qq libclang-common-14-dev)
	dpkg-deb -x "$tools"/deb/*.deb "$tools/deb/x"
	mv "$tools"/deb/x/usr/lib/llvm-14/lib/clang/14*/include "$tools/headers"
	rm -rf "$tools/deb"
fi

export PYTHONPATH=$tools CPPFLAGS="${CPPFLAGS:-} -DLEVELDB_PLATFORM_POSIX" # as its build says
judge() { ask "$1" python3 "$here/oracle.py" "$language" "$tools/headers"; }

if [[ -n ${2:-} ]]; then
	dir=$cache/repo-$(printf '%s' "$2" | sha256sum | cut -c1-12)
	mkdir -p "$dir"
	ln -sfn "$2" "$dir/src"
	rm -f "$dir/oracle.jsonl" # it may have changed
	judge "$dir"
	exit
fi

# apt looks for sources where the machine looks for packages, in lists of its own.
apt=(apt-get -qq -o "Dir::State::lists=$cache/apt/lists" -o "Dir::Etc::sourcelist=$cache/apt/list"
	-o "Dir::Etc::sourceparts=$cache/apt/parts" -o "Dir::Cache=$cache/apt/cache"
	-o APT::Sandbox::User=root)
lists() {
	[[ ! -d $cache/apt/lists ]] || return 0
	mkdir -p "$cache"/apt/{lists/partial,parts,cache/archives/partial}
	{ grep -h '^deb .*debian' /etc/apt/sources.list || true; } 2>/dev/null |
		sed 's/^deb /deb-src /' >"$cache/apt/list"
	for f in /etc/apt/sources.list.d/debian*.sources; do # what has security updates goes away with the next
		[[ ! -e $f ]] || awk 'BEGIN { RS = ""; ORS = "\n\n" } !/security/' "$f" |
			sed 's/^Types:.*/Types: deb-src/' >"$cache/apt/parts/$(basename "$f")"
	done
	step "asking for Debian's sources" "${apt[@]}" update
}

for source in "${sources[@]}"; do
	dir=$cache/$source
	if [[ ! -d $dir/src ]]; then
		lists
		rm -rf "$cache/download" && mkdir -p "$cache/download" "$dir"
		(cd "$cache/download" && step "fetching $source" "${apt[@]}" source --download-only "$source")
		mkdir "$cache/download/src"
		tar -xf "$(ls "$cache"/download/*.orig.tar.* | grep -v '\.asc$' | head -1)" \
			-C "$cache/download/src" --strip-components 1
		mv "$cache/download/src" "$dir/src"
		rm -rf "$cache/download"
	fi
	judge "$dir"
done
