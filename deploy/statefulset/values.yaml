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
