# The values from which `make manifest` renders codegraph.yaml. The file must hold no secrets and
# must apply over the first release's, whose nodes know neither tokens nor gossip keys.
tls:
  mode: existing
auth:
  enabled: false
gossip:
  encrypted: false
