{{- /* Generated secrets are made once and outlive the release, like the volumes that need them. */}}
{{- $secrets := dict }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $_ := set $secrets (include "codegraph.authSecret" .) (dict "token" (randAlphaNum 48 | b64enc)) }}
{{- end }}
{{- if not .Values.auth.workerSecret }}
{{- with include "codegraph.workerSecret" . }}
{{- $_ := set $secrets . (dict "token" (randAlphaNum 48 | b64enc)) }}
{{- end }}
{{- end }}
{{- if and .Values.gossip.encrypted (not .Values.gossip.existingSecret) }}
{{- $_ := set $secrets (printf "%s-gossip" .Release.Name) (dict "keys" (randBytes 32 | b64enc)) }}
{{- end }}
{{- if eq .Values.tls.mode "generated" }}
{{- $ca := genCA (printf "%s CA" .Release.Name) 3650 }}
{{- $_ := set $secrets (include "codegraph.tlsSecret" .) (dict "ca.crt" (b64enc $ca.Cert) "ca.key" (b64enc $ca.Key)) }}
{{- end }}
{{- range $name, $data := $secrets }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: { {{- include "codegraph.labels" $ -}} }
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- (lookup "v1" "Secret" $.Release.Namespace $name).data | default $data | toYaml | nindent 2 }}
{{- end }}
