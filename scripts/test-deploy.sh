#!/usr/bin/env bash
# Checks deploy/ and .github/ without a container engine or a cloud account.
set -euo pipefail
cd "$(dirname "$0")/.."

PATH=$(scripts/deploy-tool.sh actionlint docker-compose helm prometheus promtool tofu)
helm lint --quiet --strict --kube-version 1.34.0 deploy/statefulset
scripts/manifest.sh | diff -u deploy/statefulset/codegraph.yaml - ||
	{ echo "the manifest differs from the chart; run make manifest" >&2; exit 1; }
promtool check config deploy/statefulset/monitoring/prometheus.yaml
promtool test rules deploy/statefulset/monitoring/alerts_test.yaml
docker-compose -f deploy/compose.yaml config --quiet
tofu fmt -check -diff -recursive deploy/terraform
tofu -chdir=deploy/terraform/aws/defaults test
actionlint .github/workflows/*.yml
CODEGRAPH_PREVIOUS=$(scripts/previous-release.sh) scripts/go.sh test -tags deploy -count=1 ./internal/deploytest
