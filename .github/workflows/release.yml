# deploy/README.md lists the variables, secrets and environments that this needs.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

env:
  VERSION: ${{ github.ref_name }}

jobs:
  test:
    uses: ./.github/workflows/full.yml

  build:
    needs: test
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-go@v6
        with: {go-version: 1.26.x}
      - name: Scan the source
        run: go run golang.org/x/vuln/cmd/govulncheck@latest ./...
      - run: make dist
      - uses: actions/upload-artifact@v4
        with: {name: dist, path: dist}

  images:
    needs: build
    runs-on: ubuntu-24.04
    strategy:
      matrix:
        include:
          - {name: codegraphd, target: node}
          - {name: codegraph-worker, target: worker}
    env:
      IMAGE: ${{ vars.REGISTRY }}/${{ matrix.name }}:${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - run: docker build --target '${{ matrix.target }}' --build-arg VERSION --tag "$IMAGE" .
      - name: Scan the image
        uses: anchore/scan-action@v7
        with: {image: "${{ env.IMAGE }}", severity-cutoff: high, only-fixed: true}
      - name: Push
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker login "${REGISTRY%%/*}" --username "$USERNAME" --password-stdin <<<"$PASSWORD"
          docker push "$IMAGE"

  staging:
    needs: images
    uses: ./.github/workflows/rollout.yml
    with: {environment: staging, canary-soak: 2m}
    secrets: inherit

  production:
    needs: staging
    uses: ./.github/workflows/rollout.yml
    with: {environment: production, canary-soak: 15m}
    secrets: inherit

  publish:
    needs: staging
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with: {name: dist, path: dist}
      - run: gh release create "$VERSION" dist/* --repo "$GITHUB_REPOSITORY" --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
