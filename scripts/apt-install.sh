#!/usr/bin/env bash
# usage: scripts/apt-install.sh PACKAGE...
# Installs the Debian packages that are missing.
set -euo pipefail

missing=()
for package; do
	[[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] ||
		missing+=("$package")
done
[[ ${#missing[@]} -gt 0 ]] || exit 0
if [[ $EUID -ne 0 ]] || ! command -v apt-get >/dev/null; then
	echo "missing packages (Debian: apt-get install ${missing[*]})" >&2
	exit 1
fi
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=120 install \
	--no-install-recommends "${missing[@]}" >/dev/null
