# Nodes. Decommission a node before you lower this: see README.md.
replicas: 3
# Nodes that bootstrap the cluster together. Do not change it afterwards.
bootstrapExpect: 3

image:
  repository: codegraphd
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: []
clusterDomain: cluster.local

# Any setting of `codegraphd start`. Keep memory-limit a quarter below the container's limit.
config:
  log-level: info
  retention: 24h
  cache-size: 512MiB
  memory-limit: 2560MiB

resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}

# Kubernetes does not let these change after the installation.
storage:
  size: 50Gi
  className: ""

tls:
  # generated: the chart makes a CA, and each pod gets a new certificate when it starts.
  # existing: your Secret, with ca.crt, tls.crt and tls.key.
  # cert-manager: a Certificate from issuerRef, or from a self-signed CA if that is empty.
  mode: generated
  secretName: "" # default: NAME-tls
  issuerRef: {}
  extraNames: [] # further DNS names, such as a load balancer's

auth:
  enabled: true
  existingSecret: "" # with the admin token under the key "token"; default: generated

gossip:
  encrypted: true
  existingSecret: "" # with base64 keys, one per line, under the key "keys"; default: generated

service:
  type: ClusterIP
  annotations: {}

# The HTTP API, MCP and the console. Nodes serve them on port 7604, with their own certificates.
http:
  enabled: true
  hosts: [] # further names, such as an Ingress's; the Services' and tls.extraNames are accepted
  origins: [] # of web pages that may call the API
  webhookSecret: "" # with the secrets of push webhooks, one per line, under the key "secrets"

# Serves the same without storing data, behind the Service NAME-gateway. See ../examples.
gateway:
  enabled: false
  replicas: 2 # the minimum, with autoscaling
  autoscaling:
    enabled: true
    maxReplicas: 10
    cpuPercent: 70
  # Each track is a Deployment; tag defaults to image.tag. The Service selects the active one.
  active: blue
  tracks:
    blue: {tag: ""}
  tlsSecret: "" # with tls.crt and tls.key; empty serves plain HTTP, for an Ingress or a mesh
  webhookTokenSecret: "" # with a writer's API token under the key "token"
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

serviceAccount:
  annotations: {} # for workload identity

placement:
  hosts: required # or preferred, for a single machine
  zones: ScheduleAnyway # or DoNotSchedule
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Peer and gossip ports admit only nodes. The lists hold NetworkPolicy peers; empty admits anyone.
networkPolicy:
  enabled: true
  clientsFrom: []
  opsFrom: [] # must include Prometheus, and the API server for `cgctl upgrade`

backup:
  location: "" # such as s3://bucket/prefix; empty sets no schedule
  every: 24h
  keep: 14
  credentialsSecret: "" # with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  keySecret: "" # with the encryption key under the key "key"

tracing:
  endpoint: "" # an OTLP/HTTP collector, such as http://collector:4318
  sampleRatio: 0.01

worker:
  replicas: 1
  image:
    repository: codegraph-worker
    tag: "" # default: image.tag
  tokenSecret: "" # with the workers' own admin token under the key "token"; default: auth's
  memory: 2GiB # soft limit; a worker exits at about twice this
  cacheSize: 20Gi
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 5Gi}
  nodeSelector: {}
  tolerations: []
  extraEnv: []
  extraVolumes: [] # for git credentials
  extraVolumeMounts: []
  # Needs an adapter that serves codegraph_job_backlog as an external metric: see README.md.
  autoscaling:
    enabled: false
    minReplicas: 1
    maxReplicas: 10
    jobsPerWorker: 2

# serviceMonitor and rules need the Prometheus Operator; dashboards is for Grafana's sidecar.
monitoring:
  serviceMonitor: false
  rules: false
  dashboards: false
  labels: {}
