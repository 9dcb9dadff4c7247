{{- $worker := .Values.worker }}
# Workers parse untrusted repositories, so they run apart from the nodes.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-worker
  labels: { {{- include "codegraph.workerLabels" . -}} }
spec:
  {{- if not $worker.autoscaling.enabled }}
  replicas: {{ $worker.replicas }}
  {{- end }}
  selector:
    matchLabels: { {{- include "codegraph.workerLabels" . -}} }
  template:
    metadata:
      labels:
        {{- include "codegraph.podLabels" (list (include "codegraph.workerLabels" .) $worker) | nindent 8 }}
      {{- with $worker.knownHosts }}
      annotations: {checksum/known-hosts: {{ sha256sum . | quote }}}
      {{- end }}
    spec:
      {{- include "codegraph.pod" . | nindent 6 }}
      {{- include "codegraph.scheduling" $worker | nindent 6 }}
      {{- with $worker.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      containers:
        - name: worker
          image: "{{ include "codegraph.imageName" (list $worker.image.repository ($worker.image.tag | default (include "codegraph.tag" .)) $worker.image.digest) }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/cgctl]
          args: [job, work, --cache=/var/cache/codegraph/clones, --memory-mib={{ $worker.memory }}]
          env:
            {{- include "codegraph.clientEnv" . | nindent 12 }}
            {{- with $worker.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          resources:
            {{- toYaml $worker.resources | nindent 12 }}
          {{- include "codegraph.container" . | nindent 10 }}
          volumeMounts:
            - {name: cache, mountPath: /var/cache/codegraph}
            - {name: tmp, mountPath: /tmp}
            {{- include "codegraph.clientMounts" . | nindent 12 }}
            {{- if $worker.knownHosts }}
            - {name: known-hosts, mountPath: /etc/ssh/ssh_known_hosts, subPath: hosts, readOnly: true}
            {{- end }}
            {{- with $worker.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: cache
          emptyDir: {sizeLimit: {{ $worker.cacheSize }}}
        - name: tmp
          emptyDir: {}
        {{- include "codegraph.clientVolumes" (list . ($worker.tokenSecret | default (include "codegraph.workerSecret" .))) | nindent 8 }}
        {{- if $worker.knownHosts }}
        - name: known-hosts
          configMap: {name: {{ .Release.Name }}-known-hosts}
        {{- end }}
        {{- with $worker.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- with $worker.knownHosts }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-known-hosts
  labels: { {{- include "codegraph.workerLabels" $ -}} }
data:
  hosts: {{ quote . }}
{{- end }}
{{- if $worker.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}-worker
  labels: { {{- include "codegraph.workerLabels" . -}} }
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}-worker}
  minReplicas: {{ $worker.autoscaling.minReplicas }}
  maxReplicas: {{ $worker.autoscaling.maxReplicas }}
  metrics:
    - type: External
      external:
        metric:
          name: codegraph_job_backlog
          selector:
            matchLabels: {service: {{ .Release.Name }}-peers}
        target: {type: AverageValue, averageValue: "{{ $worker.autoscaling.jobsPerWorker }}"}
{{- end }}
