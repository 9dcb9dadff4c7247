#!/usr/bin/env bash
# usage: scripts/e2e-gateway.sh [TEST-PATTERN]
# Tests the gateway with curl, schemathesis, the TypeScript MCP client and Chromium. Screenshots go
# to bin/screenshots. CHROMIUM may name the browser.
set -euo pipefail
cd "$(dirname "$0")/.."

[[ -n ${CHROMIUM:-} ]] || command -v chromium >/dev/null || scripts/apt-install.sh chromium fonts-dejavu-core
command -v curl >/dev/null || scripts/apt-install.sh curl
SCHEMATHESIS=$(scripts/tool.sh schemathesis) CODEGRAPH_BIN=$PWD/bin \
	scripts/go.sh test -tags e2e -count=1 -timeout 20m -v -run "${1:-^Test(Gateway|LocalMCP)}" ./e2e
