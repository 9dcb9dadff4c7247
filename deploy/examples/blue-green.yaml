# Chart values that run a new gateway version beside the current one:
#   helm upgrade codegraph deploy/statefulset --reset-then-reuse-values -f deploy/examples/blue-green.yaml
#   kubectl rollout status deployment/codegraph-gateway-green
#   kubectl port-forward deployment/codegraph-gateway-green 7604    # try it
# Switch, or switch back, by changing the active track:
#   helm upgrade codegraph deploy/statefulset --reset-then-reuse-values --set gateway.active=green
gateway:
  enabled: true
  active: blue
  tracks:
    blue: {tag: v2}
    green: {tag: v3}
