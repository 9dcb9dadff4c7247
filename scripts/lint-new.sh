#!/usr/bin/env bash
# usage: scripts/lint-new.sh [DIR...]
# Lints the files added since the first release, committed or not: Go with golangci-lint, tests
# included, and Python other than tests with mypy --strict. A moved file does not count as added.
set -euo pipefail
cd "$(dirname "$0")/.."

BASE=f10c84a
if ! git cat-file -e "$BASE^{commit}"; then
	echo "lint-new: commit $BASE is missing; run git fetch --unshallow" >&2
	exit 1
fi
# Follow renames commit by commit, so that later edits do not turn a moved file into a new one.
added=$(
	{
		git log --reverse --format= --name-status -M40% "$BASE..HEAD"
		git diff --name-status -M40% HEAD
	} | awk -F '\t' '$1 == "A" { new[$2] } $1 ~ /^R/ && $2 in new { new[$3] }
		END { for (file in new) print file }'
	git ls-files --others --exclude-standard
)

declare -A go_files=() # by module directory; one relative path per line
python_files=()
while read -r file; do
	selected=$(($# == 0))
	for dir in "$@"; do
		[[ $file != "${dir#./}"* ]] || selected=1
	done
	[[ $selected == 1 && -f $file ]] || continue
	case /$file in
	*/testdata/* | */test_*.py | *_test.py) ;;
	*.py) python_files+=("$file") ;;
	*.go)
		module=$(dirname "$file")
		until [[ -f $module/go.mod ]]; do module=$(dirname "$module"); done
		go_files[$module]+=./${file#"$module"/}$'\n'
		;;
	esac
done <<<"$added"

# A shared cache has the paths of other checkouts, and generated files there may be gone.
export GOLANGCI_LINT_CACHE=$PWD/bin/tools/golangci-cache
GOFLAGS="$(go env GOFLAGS) $(scripts/go.sh flags -tags inputs,chaosroot,compat,embedserver,s3server,e2e,aged,deploy,k8s)"
export GOFLAGS
patch=$(mktemp)
trap 'rm -f "$patch"' EXIT
status=0
for module in "${!go_files[@]}"; do
	linter=$(scripts/tool.sh golangci-lint)
	mapfile -t files < <(printf %s "${go_files[$module]}")
	mapfile -t packages < <(dirname "${files[@]}" | sort -u)
	# The linter analyzes whole packages. A patch that touches each new file selects what it reports.
	printf -- '--- /dev/null\n+++ b/%s\n@@ -0,0 +1 @@\n+\n' "${files[@]#./}" >"$patch"
	echo "lint-new: ${#files[@]} Go files in module $module"
	(cd "$module" && "$linter" run --no-config --default standard --allow-serial-runners \
		--max-issues-per-linter 0 --max-same-issues 0 \
		--new-from-patch "$patch" --whole-files "${packages[@]}") || status=1
done
for file in "${python_files[@]}"; do
	mypy=$(scripts/tool.sh mypy)
	echo "lint-new: $file"
	"$mypy" --strict --cache-dir bin/tools/mypy-cache "$file" || status=1
done
exit "$status"
