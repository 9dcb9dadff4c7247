#!/usr/bin/env bash
# Prints the plain manifest, deploy/statefulset/codegraph.yaml, as rendered from the chart.
set -euo pipefail
cd "$(dirname "$0")/.."

PATH=$(scripts/deploy-tool.sh helm)
echo "# Generated from the chart by \`make manifest\`. README.md says what to prepare."
# Blank lines and the Source comments differ between releases of Helm.
helm template codegraph deploy/statefulset --kube-version 1.34.0 \
	--values deploy/statefulset/manifest-values.yaml | grep -v -e '^# Source: ' -e '^ *$'
