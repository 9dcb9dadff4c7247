{{- if eq .Values.tls.mode "cert-manager" }}
{{- $name := .Release.Name }}
{{- if not .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
spec:
  isCA: true
  commonName: {{ $name }} CA
  secretName: {{ $name }}-ca
  duration: 87600h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-ca
spec:
  ca: {secretName: {{ $name }}-ca}
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: { {{- include "codegraph.labels" . -}} }
spec:
  commonName: {{ $name }} node
  secretName: {{ include "codegraph.tlsSecret" . }}
  privateKey: {algorithm: ECDSA, size: 256}
  usages: [digital signature, server auth, client auth]
  uris: ["codegraph://{{ $name }}/peer"]
  dnsNames: {{ include "codegraph.dnsNames" . | splitList "," | toJson }}
  ipAddresses: [127.0.0.1]
  issuerRef: {{ .Values.tls.issuerRef | default (dict "name" (printf "%s-ca" $name)) | toJson }}
{{- end }}
