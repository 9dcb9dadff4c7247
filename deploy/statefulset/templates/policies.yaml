apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: { {{- include "codegraph.labels" . -}} }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { {{- include "codegraph.labels" . -}} }
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: { {{- include "codegraph.labels" . -}} }
spec:
  podSelector:
    matchLabels: { {{- include "codegraph.labels" . -}} }
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7600}, {port: 7601}, {port: 7602}, {port: 7602, protocol: UDP}]
      from:
        - podSelector:
            matchLabels: { {{- include "codegraph.labels" . -}} }
    - ports: [{port: 7600}, {port: 7604}]
      {{- with .Values.networkPolicy.clientsFrom }}
      from:
        - podSelector:
            matchExpressions:
              - key: app.kubernetes.io/name
                operator: In
                values: [{{ $.Release.Name }}-worker, {{ $.Release.Name }}-backup, {{ $.Release.Name }}-gateway]
        {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports: [{port: 7603}]
      {{- with .Values.networkPolicy.opsFrom }}
      from: {{ toJson . }}
      {{- end }}
---
# Workers accept no connections.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-worker
  labels: { {{- include "codegraph.workerLabels" . -}} }
spec:
  podSelector:
    matchLabels: { {{- include "codegraph.workerLabels" . -}} }
  policyTypes: [Ingress]
{{- end }}
