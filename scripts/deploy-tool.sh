#!/usr/bin/env bash
# usage: scripts/deploy-tool.sh PROGRAM...
# Prints a PATH with the programs that the deployment checks need. One that is missing is installed
# into the user's cache, from conda-forge or Debian.
set -euo pipefail

cache=${XDG_CACHE_HOME:-$HOME/.cache}/codegraph/tools

conda() {
	dir=$cache/${1/=/-}/bin
	[[ ! -x $dir/$program ]] || return 0
	command -v micromamba >/dev/null || { echo "install $program or micromamba" >&2; exit 1; }
	micromamba create -q -y -p "${dir%/bin}" -c conda-forge --no-deps "$1" >&2
}

# Unpacked, not installed: the package would start a server.
debian() {
	dir=$cache/debian-$1/usr/bin
	[[ ! -x $dir/$program ]] || return 0
	command -v apt-get >/dev/null || { echo "install $program" >&2; exit 1; }
	mkdir -p "$dir"
	(
		cd "$dir/../.."
		apt-get -qq download "$1" || { apt-get -qq update && apt-get -qq download "$1"; }
		dpkg -x "$1"_*.deb .
		rm "$1"_*.deb
	) >&2
}

path=$PATH
for program; do
	! command -v "$program" >/dev/null || continue
	case $program in
	actionlint) conda actionlint=1.7.12 ;;
	docker-compose) conda docker-compose=5.5.1 ;;
	etcd) conda etcd=3.4.16 ;;
	helm) conda kubernetes-helm=4.2.0 ;;
	kube-*) conda kubernetes-server=1.34.3 ;;
	kubectl) conda kubernetes-client=1.34.3 ;;
	tofu) conda opentofu=1.11.5 ;;
	prometheus | promtool) debian prometheus ;;
	*)
		echo "deploy-tool: unknown program '$program'" >&2
		exit 2
		;;
	esac
	path=$dir:$path
done
echo "$path"
