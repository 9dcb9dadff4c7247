#!/usr/bin/env bash
# usage: prepare.sh CACHE [REPO]
# Asks the Rust compiler about crates, or about the library of the package in REPO; see
# scripts/eval-resolve.sh. Needs cargo, Python 3 and rustc 1.95: what the compiler prints has no
# promised form, and oracle.py says so if it finds nothing. SET=other takes a second set of
# crates, SET="name@version ..." any.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=$1
. "$here/../steps.sh"
export CARGO_HOME=$cache/cargo CARGO_TERM_COLOR=never

case ${SET:-} in
'') crates=(minijinja@2.5.0 regex-syntax@0.8.5 semver@1.0.24) ;;
other) crates=(pulldown-cmark@0.12.2 roxmltree@0.20.0 similar@2.6.0) ;;
*) read -ra crates <<<"$SET" ;;
esac

judge() { ask "$1" python3 "$here/oracle.py"; }

if [[ -n ${2:-} ]]; then
	dir=$cache/repo-$(printf '%s' "$2" | sha256sum | cut -c1-12)
	mkdir -p "$dir"
	ln -sfn "$2" "$dir/src"
	rm -f "$dir/oracle.jsonl" # it may have changed
	judge "$dir"
	exit
fi

for crate in "${crates[@]}"; do
	name=${crate%@*} version=${crate#*@} dir=$cache/${crate%@*}
	if [[ ! -d $dir/src ]]; then
		rm -rf "$cache/take" && mkdir -p "$cache/take/src" "$dir"
		printf '[package]\nname = "take"\nversion = "0.0.0"\n[dependencies]\n"%s" = "=%s"\n' \
			"$name" "$version" >"$cache/take/Cargo.toml"
		touch "$cache/take/src/lib.rs"
		step "fetching $crate" cargo fetch --quiet --manifest-path "$cache/take/Cargo.toml"
		cp -r "$CARGO_HOME"/registry/src/*/"$name-$version" "$cache/take/tree"
		rm -f "$cache/take/tree/.cargo-ok"
		mv "$cache/take/tree" "$dir/src"
	fi
	judge "$dir"
done
