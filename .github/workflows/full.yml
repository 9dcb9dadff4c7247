# The full tier of the tests: every night, on request, and before a release.
name: full

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-go@v6
        with: {go-version: 1.26.x}
      - name: Fetch the openCypher TCK
        run: |
          git clone --quiet https://github.com/opencypher/openCypher "$RUNNER_TEMP/opencypher"
          git -C "$RUNNER_TEMP/opencypher" checkout --quiet 677cbafa
      - name: Run every step # as root, for the namespaces and mounts of the chaos cells
        run: |
          sudo git config --system --add safe.directory '*'
          sudo env "PATH=$PATH" "TCK=$RUNNER_TEMP/opencypher/tck" .ci/run full
