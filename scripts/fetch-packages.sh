#!/usr/bin/env bash
# usage: scripts/fetch-packages.sh LIST DIR
# Unpacks each package of LIST (lines of "registry package version licence") into a directory below
# DIR, using the registry's own client, and prints these directories. No package code is run.
# shellcheck disable=SC2317,SC2329 # the fetchers are called by computed name
set -euo pipefail

list=$(realpath "$1")
mkdir -p "$2"
out=$(realpath "$2")

# Each fetcher takes a package and a version and creates ./src.
fetch_go() {
	local dir
	dir=$(GOWORK=off go mod download -json "$1@$2" | sed -n 's/^\t"Dir": "\(.*\)",$/\1/p') &&
		[[ -d $dir ]] && ln -s "$dir" src
}
fetch_pypi() {
	python3 -m pip download -q --disable-pip-version-check --no-deps --only-binary :all: \
		--python-version 3.11 --platform manylinux2014_x86_64 "$1==$2" && unzip -q ./*.whl -d src
}
fetch_npm() {
	npm pack --silent --ignore-scripts "$1@$2" >/dev/null && untar ./*.tgz
}
fetch_maven() {
	MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" mvn -B -q \
		org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy \
		"-Dartifact=$1:$2:jar:sources" -DoutputDirectory=. && unzip -qo ./*.jar -d src
}
fetch_crates() {
	cargo info -q --registry crates-io "$1@$2" >/dev/null &&
		untar "${CARGO_HOME:-$HOME/.cargo}"/registry/cache/*/"$1-$2.crate"
}
untar() { mkdir src && tar -xzf "$1" -C src --strip-components=1; }

failed=0
while read -r registry package version _; do
	[[ -z $registry || $registry == '#'* ]] && continue
	dir=$out/$registry-${package//[\/:]/_}@$version
	if [[ ! -e $dir ]]; then
		work=$(mktemp -d "$out/.fetch.XXXXXX")
		if (cd "$work" && "fetch_$registry" "$package" "$version") </dev/null >&2; then
			mv "$work/src" "$dir"
		else
			echo "cannot fetch $registry $package $version" >&2
			failed=1
		fi
		rm -rf "$work"
	fi
	echo "$dir"
done <"$list"
((failed == 0))
