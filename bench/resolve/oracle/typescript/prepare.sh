#!/usr/bin/env bash
# usage: prepare.sh CACHE [REPO]; see scripts/eval-resolve.sh
# Asks the TypeScript compiler about the sources of npm packages, or about REPO. Needs Node 20 and npm.
# SET=other takes packages that nobody tuned for, SET="package@version ..." any others that ship sources.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../steps.sh"
cache=$1

# A line is a repository: its name, the packages that make it up, and after a slash what these depend
# on, for its types. Classes and operators, a workspace with React, hooks and generics, JavaScript.
pinned='
rxjs        rxjs@7.8.2 /
query       @tanstack/query-core@5.108.7 @tanstack/react-query@5.108.7 / react@19.2.0 @types/react@19.2.0
redux       @reduxjs/toolkit@2.16.0 / react@19.2.0 @types/react@19.2.0 react-redux@9.2.0
luxon       luxon@3.7.2 /
'
applications='
redocly     @redocly/cli@1.25.15 / @types/node@20.17.6
decap       decap-cms-core@3.4.2 /
'
other='
langium     langium@4.4.0 /
chevrotain  chevrotain@11.2.0 / @types/lodash-es@4.17.12
stream      stream-chat@9.53.0 /
tiptap      @tiptap/core@3.35.2 / @tiptap/pm@3.35.2
'

# tools installs the oracle beside what it needs.
tools() {
	mkdir -p "$cache/tools"
	cp "$here"/*.js "$here/package.json" "$cache/tools/"
	[[ -d $cache/tools/node_modules/typescript ]] || quietly "$cache/tools"
}

# quietly DIR PACKAGE...: npm install in DIR; nothing that packages bring along is run.
quietly() {
	local dir=$1
	shift
	step "installing ${*:-the oracle for TypeScript}" npm install --prefix "$dir" --ignore-scripts \
		--legacy-peer-deps --no-audit --no-fund --no-progress --loglevel=error "$@"
}

# sources FROM TO: copy what a repository would have of a package, not what was built from it.
sources() {
	mkdir -p "$2"
	local f
	for f in "$1"/{package.json,tsconfig*.json,src,src.ts}; do
		[[ ! -e $f ]] || cp -r "$f" "$2/"
	done
	rm -f "$2/src/package.json" # it says how Node takes the files, and names no package
}

# fetch NAME PACKAGE... / DEPENDENCY...: make CACHE/NAME/src, with packages outside of it.
fetch() {
	local dir=$cache/$1 parts=() all=() part
	shift
	[[ ! -d $dir/src ]] || return 0
	rm -rf "$dir"
	mkdir -p "$dir"
	echo '{"private": true}' >"$dir/package.json"
	for part in "$@"; do
		if [[ $part == / ]]; then
			parts=("${all[@]%@*}")
		else
			all+=("$part")
		fi
	done
	quietly "$dir" "${all[@]}"
	if ((${#parts[@]} == 1)); then
		sources "$dir/node_modules/${parts[0]}" "$dir/src.new"
	else
		for part in "${parts[@]}"; do
			sources "$dir/node_modules/$part" "$dir/src.new/packages/${part##*/}"
		done
		echo '{"private": true, "workspaces": ["packages/*"]}' >"$dir/src.new/package.json"
	fi
	mv "$dir/src.new" "$dir/src"
}

judge() { ask "$cache/$1" node --max-old-space-size=8192 "$cache/tools/main.js"; }

tools
if [[ -n ${2:-} ]]; then
	name=repo-$(basename "$2")
	rm -rf "${cache:?}/$name"
	mkdir -p "$cache/$name"
	ln -s "$2" "$cache/$name/src"
	judge "$name"
	exit
fi
case ${SET:-} in
'') list=$pinned ;;
applications) list=$applications ;;
other) list=$other ;;
*) list=$(for package in $SET; do echo "$(basename "$package") $package /"; done) ;;
esac
while read -r name packages; do
	[[ -n $name ]] || continue
	read -ra words <<<"$packages"
	fetch "$name" "${words[@]}"
	judge "$name"
done <<<"$list"
