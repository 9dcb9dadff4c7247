# Upgrades one environment's cluster, canary first. Finalizing is left to an operator.
name: rollout

on:
  workflow_call:
    inputs:
      environment: {type: string, required: true}
      canary-soak: {type: string, required: true}

permissions:
  contents: read

jobs:
  upgrade:
    runs-on: ubuntu-24.04
    environment: ${{ inputs.environment }}
    env:
      VERSION: ${{ github.ref_name }}
      REGISTRY: ${{ vars.REGISTRY }}
      KUBECONFIG: kubeconfig
      CGCTL_ADDRESS: ${{ vars.CGCTL_ADDRESS }}
      CGCTL_TLS_CA: ca.crt
    steps:
      - uses: actions/download-artifact@v4
        with: {name: dist}
      - name: Unpack the release and the credentials
        env:
          CONFIG: ${{ secrets.KUBECONFIG }}
          CA: ${{ vars.CA_CERTIFICATE }}
        run: |
          tar -xzf "codegraph-$VERSION-linux-amd64.tar.gz" --strip-components=1
          umask 077
          echo "$CONFIG" >kubeconfig
          echo "$CA" >ca.crt
      - name: Upgrade the nodes
        env:
          CGCTL_TOKEN: ${{ secrets.CGCTL_TOKEN }}
          SOAK: ${{ inputs.canary-soak }}
        run: >-
          ./cgctl upgrade start --gateway --statefulset codegraph
          --to "$REGISTRY/codegraphd:$VERSION" --canary-soak "$SOAK"
      - name: Record the release in Helm, which upgrades the workers
        run: >-
          helm upgrade codegraph deploy/statefulset --reset-then-reuse-values
          --set-string "image.tag=$VERSION" --wait --timeout 15m
