#!/usr/bin/env bash
# usage: scripts/image.sh VERSION
# Assembles the node and worker images for this machine's architecture from the archive of
# `make dist`, without a container engine, as OCI archives in dist/. The worker's git, ssh and shell
# and both images' CA roots are copied from this machine, which must run Debian or Ubuntu.
set -euo pipefail
cd "$(dirname "$0")/.."

version=${1:?version}
USER_ID=65532
scripts/apt-install.sh umoci ca-certificates git openssh-client dash

stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
mkdir "$stage/release"
tar -xzf "dist/codegraph-$version-linux-$(go env GOHOSTARCH).tar.gz" -C "$stage/release" \
	--strip-components=1
epoch=$(git log -1 --format=%ct)
created=$(date -u -d "@$epoch" +%FT%TZ)

# base ROOT HOME PROGRAM...
base() {
	local root=$1 home=$2
	shift 2
	mkdir -p "$root"/{etc/ssl/certs,licenses,tmp}
	(cd "$stage/release" && cp "$@" "$root" && cp LICENSE NOTICE THIRD_PARTY_NOTICES "$root/licenses")
	# Only the distribution's roots, none that this machine has added.
	cat /usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
	cp /usr/share/doc/ca-certificates/copyright "$root/licenses/ca-certificates"
	echo "codegraph:x:$USER_ID:$USER_ID::$home:/sbin/nologin" >"$root/etc/passwd"
	echo "codegraph:x:$USER_ID:" >"$root/etc/group"
	mkdir -p "$root$(dirname "$home")"
}

# add_programs ROOT PROGRAM... copies programs with their libraries, licenses and package records.
add_programs() {
	local root=$1 file package files
	shift
	mapfile -t files < <({
		printf '%s\n' "$@"
		ldd "$@" | grep -v ':$' | grep -o '/[^ ]*'
	} | sort -u)
	mkdir -p "$root/var/lib/dpkg/status.d"
	for file in "${files[@]}"; do
		install -D "$file" "$root$file"
		file=$(realpath "$file")
		package=$(dpkg -S "$file" 2>/dev/null || dpkg -S "${file#/usr}")
		package=$(grep -v '^diversion' <<<"$package" | cut -d: -f1)
		dpkg -s "$package" >"$root/var/lib/dpkg/status.d/$package"
		cp "/usr/share/doc/$package/copyright" "$root/licenses/$package"
	done
	cp /etc/os-release "$root/etc"
}

# pack NAME HOME CONFIG-FLAG...
pack() {
	local name=$1 home=$2 root=$stage/$1 image=$stage/$1.oci:$version
	shift 2
	local tar=(tar --sort=name --numeric-owner --mtime="@$epoch" -f "$root.tar")
	chmod -R u=rwX,go=rX "$root"
	chmod 1777 "$root/tmp"
	"${tar[@]}" --owner=0 --group=0 -C "$root" -c .
	mkdir -m 755 "$root$home"
	"${tar[@]}" --owner=$USER_ID --group=$USER_ID -C "$root" -r ".$home"
	umoci init --layout "$root.oci"
	umoci new --image "$image"
	umoci raw add-layer --history.created "$created" --image "$image" "$root.tar"
	umoci config --no-history --image "$image" --created "$created" \
		--config.user $USER_ID:$USER_ID --config.env PATH=/usr/bin:/bin:/ --config.env "HOME=$home" \
		--config.label "org.opencontainers.image.version=$version" "$@"
	umoci gc --layout "$root.oci"
	tar --sort=name --numeric-owner --owner=0 --group=0 --mtime="@$epoch" -C "$root.oci" \
		-cf "dist/$name-$version.oci.tar" .
	du -h "dist/$name-$version.oci.tar"
}

base "$stage/codegraphd" /var/lib/codegraph codegraphd cgctl
pack codegraphd /var/lib/codegraph --config.entrypoint /codegraphd --config.cmd start \
	--config.env CODEGRAPH_DATA_DIR=/var/lib/codegraph --config.env CODEGRAPH_WORKERS=0 \
	--config.exposedports 7600/tcp --config.exposedports 7604/tcp

worker=$stage/codegraph-worker
base "$worker" /var/cache/codegraph cgctl
add_programs "$worker" /usr/bin/git /usr/lib/git-core/git-remote-http /usr/bin/ssh /bin/sh
ln -s git-remote-http "$worker/usr/lib/git-core/git-remote-https"
ln -s ../../bin/git "$worker/usr/lib/git-core/git"
mkdir -p "$worker/usr/share/git-core/templates"
pack codegraph-worker /var/cache/codegraph --config.entrypoint /cgctl --config.cmd job \
	--config.cmd work
