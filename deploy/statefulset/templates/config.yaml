apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: { {{- include "codegraph.labels" . -}} }
  {{- if include "codegraph.newDefaults" . }}
  annotations: {codegraph/defaults: "3"} # tells upgrades which defaults the installation had
  {{- end }}
data:
  node.yaml: |
    {{- include "codegraph.config" . | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  labels: { {{- include "codegraph.labels" . -}} }
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
