# Nodes. Decommission a node before you lower this: see README.md.
replicas: 3
# Nodes that bootstrap the cluster together. Do not change it afterwards.
bootstrapExpect: 3

image:
  repository: codegraphd
  tag: "" # default: the chart's appVersion
  digest: "" # sha256:...; replaces the tag
  pullPolicy: IfNotPresent
imagePullSecrets: []
clusterDomain: cluster.local

# Any setting of `codegraphd start`. A memory-limit of "auto" is five eighths of resources.limits.memory.
# That is the default of new installations; older ones keep 2560MiB.
config:
  log-level: info
  retention: 24h
  cache-size: 512MiB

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
  # restricted: the workers' token can only run jobs. admin: they use the admin's.
  # auto: restricted in a new installation, or with workerSecret.
  workerToken: auto
  workerSecret: "" # with 32 or more random characters under the key "token"; default: generated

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
  # Each track is a Deployment; its tag or digest defaults to image's. The Service selects the active one.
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
  affinity: {}
  podAnnotations: {}
  podLabels: {}

serviceAccount:
  annotations: {} # for workload identity

placement:
  hosts: required # or preferred, for a single machine
  zones: ScheduleAnyway # or DoNotSchedule
nodeSelector: {}
tolerations: []
affinity: {} # in addition to placement
priorityClassName: ""
podAnnotations: {}
podLabels: {} # also of the backup and restore jobs
# For all pods and containers. Each field replaces the chart's, and null removes it.
podSecurityContext: {}
securityContext: {}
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

# Restores a backup during `helm install`: see README.md. Upgrades never restore.
restore:
  enabled: false
  from: "" # default: backup.location
  backup: "" # an id; default: the newest of the cluster with data
  asOf: "" # or the newest at this time, such as "2026-01-02T15:04:05Z"

tracing:
  endpoint: "" # an OTLP/HTTP collector, such as http://collector:4318
  sampleRatio: 0.01

worker:
  replicas: 1
  image:
    repository: codegraph-worker
    tag: "" # default: image.tag
    digest: ""
  tokenSecret: "" # with an admin's API token under the key "token", instead of auth.workerToken
  knownHosts: "" # lines of an SSH known_hosts file; without them, SSH sources fail
  memory: 2GiB # soft limit; a worker exits at about twice this
  cacheSize: 20Gi
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 5Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  podLabels: {}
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
