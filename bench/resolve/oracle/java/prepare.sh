#!/usr/bin/env bash
# usage: prepare.sh CACHE [REPO]; see scripts/eval-resolve.sh
# Asks javac about the sources of Maven artefacts, or about REPO. Needs a JDK of 17 or later and Maven,
# which it installs with apt-get where they are missing. SET=other takes artefacts that nobody tuned for,
# SET="group:artefact:version ..." any others.
# REPO is compiled with the jars that its pom.xml files name, as far as Maven finds them; files that
# need others are not graded.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=$1
. "$here/../steps.sh"
DEPENDENCY=org.apache.maven.plugins:maven-dependency-plugin:3.8.1

# Reflection and nesting, static helpers with many overloads, collections with all that generics have.
# The others: a parser, data binding, functional collections, a cache.
case ${SET:-} in
'') artefacts=(com.google.code.gson:gson:2.11.0 org.apache.commons:commons-lang3:3.17.0
	com.google.guava:guava:33.3.1-jre) ;;
applications) artefacts=(org.gaul:s3proxy:2.4.1) ;;
other) artefacts=(org.jsoup:jsoup:1.18.1 com.fasterxml.jackson.core:jackson-databind:2.17.2
	io.vavr:vavr:0.10.4 com.github.ben-manes.caffeine:caffeine:3.1.8) ;;
*) read -ra artefacts <<<"$SET" ;;
esac

# tools installs a JDK and Maven if need be, and compiles the oracle.
tools() {
	if ! command -v javac >/dev/null || ! command -v mvn >/dev/null; then
		step "asking for packages" apt-get update -qq
		step "installing a JDK and Maven" apt-get install -qq -y openjdk-17-jdk-headless maven
	fi
	exports=()
	for package in api code tree util; do
		exports+=(--add-exports "jdk.compiler/com.sun.tools.javac.$package=ALL-UNNAMED")
	done
	step "building the oracle for Java" javac -Xlint:none "${exports[@]}" -d "$cache/oracle" \
		"$here"/*.java
}

# maven WHAT ARGUMENT...
maven() { step "$1" mvn --batch-mode --quiet "${@:2}"; }

# fetch GROUP:ARTEFACT:VERSION DIR: make DIR/src as a repository would have it.
fetch() {
	local unpacked=$2/src.new/src/main/java artefact
	artefact=$(cut -d: -f2,3 --output-delimiter=- <<<"$1")
	rm -rf "$2/src.new" "$2/download"
	mkdir -p "$unpacked"
	maven "fetching $1" "$DEPENDENCY:copy" -Dartifact="$1:jar:sources" -DoutputDirectory="$2/download"
	maven "fetching $1's POM" "$DEPENDENCY:copy" -Dartifact="$1:pom" -DoutputDirectory="$2/download"
	(cd "$unpacked" && jar xf "$2/download/$artefact-sources.jar")
	cp "$2/download/$artefact.pom" "$2/src.new/pom.xml"
	rm -rf "$2/download"
	mv "$2/src.new" "$2/src"
}

# jars DIR: the class path of all modules below DIR, as far as Maven can tell.
jars() {
	local pom list
	while read -r pom; do
		list=$(mktemp)
		maven "fetching the jars of $pom" -f "$pom" "$DEPENDENCY:build-classpath" \
			-Dmdep.outputFile="$list" || true
		tr ':' '\n' <"$list"
		rm "$list"
	done < <(find -L "$1" -name pom.xml -not -path '*/target/*' -not -path '*/META-INF/*') | sort -u | paste -sd:
}

judge() {
	local jars=
	[[ -s $1/oracle.jsonl ]] || jars=$(jars "$1/src")
	ask "$1" java -Xmx4g "${exports[@]}" -cp "$cache/oracle" Oracle "$jars"
}

tools
if [[ -n ${2:-} ]]; then
	dir=$cache/repo-$(basename "$2")
	rm -rf "$dir"
	mkdir -p "$dir"
	ln -s "$2" "$dir/src"
	judge "$dir"
	exit
fi
for artefact in "${artefacts[@]}"; do
	dir=$cache/$(cut -d: -f2,3 --output-delimiter=- <<<"$artefact")
	[[ -d $dir/src ]] || fetch "$artefact" "$dir"
	judge "$dir"
done
