#!/usr/bin/env bash
# usage: scripts/eval-analysis.sh
# Judges dead code, breaking changes, renames, test selection and SARIF with outside tools, on pinned
# repositories or on a copy of REPO=dir (a Go module, or a TypeScript project with a tsconfig.json).
# ONLY=dead-code,breaking,rename-go,rename-ts,rename-python,rename-java,trace-python,tests,sarif selects
# parts, SEED=n the random samples, PORT=n the first port of the local node. EVAL=dir keeps tools and
# sources. Needs npm, Python 3, a JDK and Maven.
set -euo pipefail
cd "$(dirname "$0")/.."

mkdir -p "${EVAL:-.eval}/analysis/tools"
cache=$(cd "${EVAL:-.eval}/analysis" && pwd)
export GOBIN=$cache/tools
for tool in golang.org/x/tools/cmd/{deadcode,goimports}@v0.54.0 \
	golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f; do
	[[ -x $GOBIN/$(basename "${tool%@*}") ]] || go install "$tool"
done
[[ -x $GOBIN/node_modules/.bin/tsc ]] ||
	npm install --prefix "$GOBIN" --ignore-scripts --no-audit --no-fund --loglevel=error typescript@7.1.2
if [[ ! -x $GOBIN/venv/bin/pytest ]]; then
	python3 -m venv "$GOBIN/venv"
	"$GOBIN/venv/bin/pip" install -q check-jsonschema==0.33.0 pytest==7.4.4
fi

repo=()
[[ ${REPO:-.} == . ]] || repo=(--repo "$REPO")
exec python3 bench/analysis/evaluate.py --cache "$cache" --bin "${CODEGRAPH_BIN:-bin}" \
	--only "${ONLY:-}" --seed "${SEED:-1}" --port "${PORT:-17600}" "${repo[@]}"
