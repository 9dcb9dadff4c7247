{{/* Objects are named after the release. Selectors use one label and must never change. */}}
{{- define "codegraph.labels" -}}
app.kubernetes.io/name: {{ .Release.Name | quote }}
{{- end }}

{{- define "codegraph.workerLabels" -}}
app.kubernetes.io/name: {{ .Release.Name }}-worker
{{- end }}

{{- define "codegraph.tag" -}}
{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "codegraph.image" -}}
image: "{{ .Values.image.repository }}:{{ include "codegraph.tag" . }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{- define "codegraph.tlsSecret" -}}
{{ .Values.tls.secretName | default (printf "%s-tls" .Release.Name) }}
{{- end }}

{{- define "codegraph.authSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-auth" .Release.Name) }}
{{- end }}

{{/* The DNS names of a node certificate, separated by commas. */}}
{{- define "codegraph.dnsNames" -}}
{{- $name := .Release.Name }}
{{- $svc := printf "%s.svc" .Release.Namespace }}
{{- concat (list (printf "*.%s-peers.%s" $name $svc) $name (printf "%s.%s" $name $svc)
  (printf "%s.%s.%s" $name $svc .Values.clusterDomain) "localhost") .Values.tls.extraNames | join "," }}
{{- end }}

{{- define "codegraph.config" -}}
{{- $config := dict "workers" 0 }}
{{- with .Values.backup.location }}{{ $_ := set $config "backup-locations" . }}{{ end }}
{{- if .Values.backup.keySecret }}
{{- $_ := set $config "backup-key-file" "/etc/codegraph-backup/key" }}
{{- end }}
{{- with .Values.tracing.endpoint }}
{{- $_ := set $config "trace-endpoint" . }}
{{- $_ := set $config "trace-sample-ratio" $.Values.tracing.sampleRatio }}
{{- end }}
{{- mergeOverwrite $config .Values.config | toYaml }}
{{- end }}

{{/* What every pod needs for the restricted Pod Security profile. */}}
{{- define "codegraph.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false # CODEGRAPH_* in the environment are settings
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "codegraph.container" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* nodeSelector and tolerations of the given values. */}}
{{- define "codegraph.scheduling" -}}
nodeSelector: {{ toJson .nodeSelector }}
tolerations: {{ toJson .tolerations }}
{{- end }}

{{/* The environment, mounts and volumes of a pod that runs cgctl. It gets no private key. */}}
{{- define "codegraph.clientEnv" -}}
- {name: CGCTL_ADDRESS, value: "{{ .Release.Name }}:7600"}
- {name: CGCTL_TLS_CA, value: /etc/codegraph-tls/ca.crt}
{{- if .Values.auth.enabled }}
- {name: CGCTL_TOKEN_FILE, value: /etc/codegraph-auth/token}
{{- end }}
{{- end }}

{{- define "codegraph.clientMounts" -}}
- {name: tls, mountPath: /etc/codegraph-tls, readOnly: true}
{{- if .Values.auth.enabled }}
- {name: auth, mountPath: /etc/codegraph-auth, readOnly: true}
{{- end }}
{{- end }}

{{/* Takes a list: the root context, and a token Secret or "". */}}
{{- define "codegraph.clientVolumes" -}}
{{- $root := first . -}}
- name: tls
  secret:
    secretName: {{ include "codegraph.tlsSecret" $root }}
    items: [{key: ca.crt, path: ca.crt}]
{{- if $root.Values.auth.enabled }}
- name: auth
  secret: {secretName: {{ last . | default (include "codegraph.authSecret" $root) }}, defaultMode: 0440}
{{- end }}
{{- end }}

{{/* Takes a list: the root context and the name of a Service. An older image ignores these. */}}
{{- define "codegraph.httpEnv" -}}
{{- $values := (first .).Values }}
{{- $short := printf "%s.%s" (last .) (first .).Release.Namespace }}
{{- $names := list (last .) $short (printf "%s.svc" $short) (printf "%s.svc.%s" $short $values.clusterDomain) -}}
- {name: CODEGRAPH_LISTEN_HTTP, value: "0.0.0.0:7604"}
- {name: CODEGRAPH_HTTP_HOSTS, value: {{ concat $names $values.tls.extraNames $values.http.hosts | join "," | quote }}}
{{- with $values.http.origins }}
- {name: CODEGRAPH_HTTP_ORIGINS, value: {{ join "," . | quote }}}
{{- end }}
{{- if $values.http.webhookSecret }}
- {name: CODEGRAPH_WEBHOOK_SECRET_FILE, value: /etc/codegraph-webhook/secrets}
{{- end }}
{{- end }}
