#!/usr/bin/env bash
# usage: scripts/eval-resolve.sh
# Judges how ingest resolves references against the languages' own compilers, on pinned repositories
# or on REPO=dir. LANG_=go, typescript, python, java, c, cpp or rust restricts it to one language
# (needed with REPO). The default is libraries and applications. SET=applications takes only
# the latter, SET=other a second set of libraries, SET="name ..." with LANG_ any others as the
# language's registry names them. SHOW=calls,keys,callers prints mismatches, EACH=n so many of
# each cause; FAULT=1 plants a mistake into the resolvers, which the figures must show. EVAL=dir keeps
# tools, sources and what the oracles said, so that a run that broke off goes on there. A step that
# takes longer than LIMIT seconds (7200) ends with a message.
#
# Each language has bench/resolve/oracle/LANGUAGE/prepare.sh. Called as `prepare.sh CACHE [REPO]`, it
# installs the oracle into CACHE, makes for each repository a directory CACHE/NAME with src (the tree)
# and oracle.jsonl, and prints these directories, one a line. What is there already stays. What these
# scripts share is in steps.sh beside them.
set -euo pipefail
cd "$(dirname "$0")/.."

cache=${EVAL:-.eval}
languages=(go typescript python java c cpp rust)
[[ -z ${LANG_:-} ]] || languages=("$LANG_")
if [[ -n ${REPO:-} && ${REPO:-} != . ]]; then
	if [[ -z ${LANG_:-} ]]; then
		echo "eval-resolve: REPO=$REPO needs LANG_=go, typescript, python, java, c, cpp or rust" >&2
		exit 2
	fi
	repo=$(cd "$REPO" && pwd)
fi

trees=()
for language in "${languages[@]}"; do
	prepare=bench/resolve/oracle/$language/prepare.sh
	case $language in
	go) prepare=bench/resolve/oracle/golang/prepare.sh ;;
	c | cpp) prepare=bench/resolve/oracle/clang/prepare.sh ;;
	esac
	if [[ ! -x $prepare ]]; then
		echo "eval-resolve: there is no oracle for $language" >&2
		exit 2
	fi
	mkdir -p "$cache/$language"
	sets=("${SET:-}")
	[[ -n ${SET:-}${repo:-} ]] || sets+=(applications)
	for set in "${sets[@]}"; do
		group=$language
		if [[ $set == applications ]]; then
			[[ $language =~ ^(go|typescript|python|java)$ ]] || continue
			group+=-app
		fi
		dirs=$(SET=$set LANGUAGE=$language "$prepare" "$(cd "$cache/$language" && pwd)" ${repo:+"$repo"})
		while read -r dir; do
			trees+=("$group=$dir")
		done <<<"$dirs"
	done
done
exec go run ./bench resolve ${SHOW:+-show "$SHOW"} ${EACH:+-each "$EACH"} \
	${FAULT:+-drop-receivers} "${trees[@]}"
