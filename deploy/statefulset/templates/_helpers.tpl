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

{{/* Takes a list: a repository, a tag, and a digest or nothing. */}}
{{- define "codegraph.imageName" -}}
{{ first . }}{{ with last . }}@{{ . }}{{ else }}:{{ index . 1 }}{{ end }}
{{- end }}

{{- define "codegraph.image" -}}
image: "{{ include "codegraph.imageName" (list .Values.image.repository (include "codegraph.tag" .) .Values.image.digest) }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{- define "codegraph.tlsSecret" -}}
{{ .Values.tls.secretName | default (printf "%s-tls" .Release.Name) }}
{{- end }}

{{- define "codegraph.authSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-auth" .Release.Name) }}
{{- end }}

{{/*
Not empty for a new installation and its later upgrades. One made by the chart of the second release
keeps that release's defaults. `helm upgrade --reuse-values` also keeps its values.yaml, so templates
must accept that any value added since is missing.
*/}}
{{- define "codegraph.newDefaults" -}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace .Release.Name }}
{{- if or .Release.IsInstall (dig "metadata" "annotations" "codegraph/defaults" "" $installed) }}true{{ end }}
{{- end }}

{{/*
The Secret with the worker token; empty if the workers use another token. A tool that only renders
the chart cannot keep a generated Secret. It shows by an existingSecret that cannot be looked up.
*/}}
{{- define "codegraph.workerSecret" -}}
{{- $auth := .Values.auth }}
{{- $mode := $auth.workerToken | default "auto" }}
{{- $canGenerate := or (not $auth.existingSecret) (lookup "v1" "Secret" .Release.Namespace $auth.existingSecret) }}
{{- if and .Values.worker.tokenSecret (or $auth.workerSecret (eq $mode "restricted")) }}
{{- fail "worker.tokenSecret replaces the restricted worker token: set only one of them" }}
{{- else if or (not $auth.enabled) .Values.worker.tokenSecret (eq $mode "admin") }}
{{- else if eq ($auth.workerSecret | default "") (include "codegraph.authSecret" .) }}
{{- fail "auth.workerSecret must not be the admin's Secret" }}
{{- else if or $auth.workerSecret (eq $mode "restricted") (and $canGenerate (include "codegraph.newDefaults" .)) }}
{{- $auth.workerSecret | default (printf "%s-worker-token" .Release.Name) }}
{{- end }}
{{- end }}

{{/* Five eighths of the nodes' memory limit, as a setting; empty if they have none. */}}
{{- define "codegraph.memoryLimit" -}}
{{- with dig "limits" "memory" "" (.Values.resources | default dict) }}
{{- $number := regexFind "^[0-9.]+([eE][-+]?[0-9]+)?" (toString .) }}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := get $units (trimPrefix $number (toString .)) }}
{{- $mib := divf (mulf $number ($unit | default 0) 0.625) 1048576 | int64 }}
{{- if lt $mib 1 }}
{{- fail (printf "resources.limits.memory: %v is not a usable size, such as 4Gi" .) }}
{{- end }}
{{- $mib }}MiB
{{- end }}
{{- end }}

{{/* The location to restore from; empty without a restore. */}}
{{- define "codegraph.restoreFrom" -}}
{{- if (.Values.restore).enabled }}
{{- .Values.restore.from | default .Values.backup.location | required "restore.enabled needs restore.from or backup.location" }}
{{- end }}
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
{{- with list .Values.backup.location (include "codegraph.restoreFrom" .) | compact | uniq }}
{{- $_ := set $config "backup-locations" (join "," .) }}
{{- end }}
{{- if .Values.backup.keySecret }}
{{- $_ := set $config "backup-key-file" "/etc/codegraph-backup/key" }}
{{- end }}
{{- with .Values.tracing.endpoint }}
{{- $_ := set $config "trace-endpoint" . }}
{{- $_ := set $config "trace-sample-ratio" $.Values.tracing.sampleRatio }}
{{- end }}
{{- $config = mergeOverwrite $config .Values.config }}
{{- $limit := get $config "memory-limit" | toString }}
{{- if or (eq $limit "auto") (and (not $limit) (include "codegraph.newDefaults" .)) }}
{{- $limit = include "codegraph.memoryLimit" . }}
{{- end }}
{{- set $config "memory-limit" ($limit | default "2560MiB") | toYaml }}
{{- end }}

{{/* Takes a list: defaults, and fields that replace them. A null removes a field. */}}
{{- define "codegraph.override" -}}
{{- $fields := first . }}
{{- range $key, $value := last . }}
{{- $_ := set $fields $key $value }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $fields $key }}{{ end }}
{{- end }}
{{- toYaml $fields }}
{{- end }}

{{/* Takes a list: the labels that select a pod, as YAML, and the values with podLabels. */}}
{{- define "codegraph.podLabels" -}}
{{- $labels := printf "{%s}" (first .) | fromYaml }}
{{- range $key, $value := (last .).podLabels }}
{{- if hasKey $labels $key }}{{ fail (printf "podLabels cannot replace %s" $key) }}{{ end }}
{{- $_ := set $labels $key $value }}
{{- end }}
{{- toYaml $labels }}
{{- end }}

{{/* What every pod needs for the restricted Pod Security profile. */}}
{{- define "codegraph.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false # CODEGRAPH_* in the environment are settings
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
securityContext:
  {{- $defaults := dict "runAsNonRoot" true "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532
    "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
  {{- include "codegraph.override" (list $defaults .Values.podSecurityContext) | nindent 2 }}
{{- end }}

{{- define "codegraph.container" -}}
securityContext:
  {{- $defaults := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true
    "capabilities" (dict "drop" (list "ALL")) }}
  {{- include "codegraph.override" (list $defaults .Values.securityContext) | nindent 2 }}
{{- end }}

{{/* nodeSelector and tolerations of the given values. */}}
{{- define "codegraph.scheduling" -}}
nodeSelector: {{ toJson .nodeSelector }}
tolerations: {{ toJson .tolerations }}
{{- end }}

{{/* The nodes' affinity: that of the values, and the rule that keeps nodes apart. */}}
{{- define "codegraph.affinity" -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "codegraph.labels" . | fromYaml)) }}
{{- if eq .Values.placement.hosts "preferred" }}
{{- $apart = dict "weight" 100 "podAffinityTerm" $apart }}
{{- end }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $key := printf "%sDuringSchedulingIgnoredDuringExecution" .Values.placement.hosts }}
{{- $_ := set $anti $key (prepend (get $anti $key | default list) $apart) }}
{{- set $affinity "podAntiAffinity" $anti | toYaml }}
{{- end }}

{{/*
The spec of a Job that runs cgctl as the admin, and retries until the cluster is up. Takes a list: the
root context, a container name and the arguments. The NetworkPolicy admits its label.
*/}}
{{- define "codegraph.job" -}}
{{- $root := first . -}}
backoffLimit: 10
template:
  metadata:
    labels:
      {{- include "codegraph.podLabels" (list (printf "app.kubernetes.io/name: %s-backup" $root.Release.Name) $root.Values) | nindent 6 }}
  spec:
    restartPolicy: OnFailure
    {{- include "codegraph.pod" $root | nindent 4 }}
    {{- include "codegraph.scheduling" $root.Values | nindent 4 }}
    {{- with ($root.Values.affinity).nodeAffinity }}
    affinity: {nodeAffinity: {{ toJson . }}}
    {{- end }}
    containers:
      - name: {{ index . 1 }}
        {{- include "codegraph.image" $root | nindent 8 }}
        command: [/cgctl]
        args:
          {{- toYaml (last .) | nindent 10 }}
        env:
          {{- include "codegraph.clientEnv" $root | nindent 10 }}
        resources:
          requests: {cpu: 50m, memory: 64Mi}
          limits: {memory: 256Mi}
        {{- include "codegraph.container" $root | nindent 8 }}
        volumeMounts:
          {{- include "codegraph.clientMounts" $root | nindent 10 }}
    volumes:
      {{- include "codegraph.clientVolumes" (list $root "") | nindent 6 }}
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
