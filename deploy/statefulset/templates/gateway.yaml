{{- if .Values.gateway.enabled }}
{{- $gateway := .Values.gateway }}
{{- $name := printf "%s-gateway" .Release.Name }}
{{- $labels := printf "app.kubernetes.io/name: %s" $name }}
{{- if and .Values.http.webhookSecret .Values.auth.enabled (not $gateway.webhookTokenSecret) }}
{{- fail "webhooks through the gateway need gateway.webhookTokenSecret" }}
{{- end }}
{{- if not (hasKey $gateway.tracks $gateway.active) }}
{{- fail "gateway.active must be a key of gateway.tracks" }}
{{- end }}
# Sends requests to the active track.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: { {{- $labels -}} }
spec:
  selector: { {{- $labels }}, track: {{ quote $gateway.active }}}
  ports:
    - {name: http, port: 7604, targetPort: http, appProtocol: {{ ternary "https" "http" (ne $gateway.tlsSecret "") }}}
{{- range $track, $spec := $gateway.tracks }}
{{- $selector := printf "%s, track: %q" $labels $track }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-{{ $track }}
  labels: { {{- $selector -}} }
spec:
  {{- if not $gateway.autoscaling.enabled }}
  replicas: {{ $gateway.replicas }}
  {{- end }}
  selector:
    matchLabels: { {{- $selector -}} }
  template:
    metadata:
      labels:
        {{- include "codegraph.podLabels" (list $selector $gateway) | nindent 8 }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7603"
        {{- with $gateway.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "codegraph.pod" $ | nindent 6 }}
      {{- include "codegraph.scheduling" $gateway | nindent 6 }}
      {{- with $gateway.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      containers:
        - name: gateway
          {{- $digest := $spec.digest | default (ternary $.Values.image.digest "" (not $spec.tag)) }}
          image: "{{ include "codegraph.imageName" (list $.Values.image.repository ($spec.tag | default (include "codegraph.tag" $)) $digest) }}"
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          command: [/codegraphd]
          args:
            - gateway
            - --address={{ $.Release.Name }}:7600
            - --tls-ca=/etc/codegraph-tls/ca.crt
            - --listen-ops=0.0.0.0:7603
            {{- if $gateway.tlsSecret }}
            - --http-tls-cert=/etc/codegraph-http/tls.crt
            - --http-tls-key=/etc/codegraph-http/tls.key
            {{- else }}
            - --http-tls=off
            {{- end }}
            {{- if $gateway.webhookTokenSecret }}
            - --webhook-token-file=/etc/codegraph-webhook-token/token
            {{- end }}
          env:
            {{- include "codegraph.httpEnv" (list $ $name) | nindent 12 }}
            {{- with get ($.Values.config | default dict) "oidc-issuer" }}
            - {name: CODEGRAPH_OIDC_ISSUER, value: {{ quote . }}}
            {{- end }}
          ports:
            - {name: http, containerPort: 7604}
            - {name: ops, containerPort: 7603}
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          livenessProbe:
            httpGet: {path: /livez, port: ops}
          readinessProbe:
            httpGet: {path: /readyz, port: ops}
            timeoutSeconds: 3
          resources:
            {{- toYaml $gateway.resources | nindent 12 }}
          {{- include "codegraph.container" $ | nindent 10 }}
          volumeMounts:
            - {name: tls, mountPath: /etc/codegraph-tls, readOnly: true}
            {{- range $volume, $secret := dict "http" $gateway.tlsSecret "webhook" $.Values.http.webhookSecret "webhook-token" $gateway.webhookTokenSecret }}
            {{- if $secret }}
            - {name: {{ $volume }}, mountPath: /etc/codegraph-{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
      volumes:
        - name: tls
          secret:
            secretName: {{ include "codegraph.tlsSecret" $ }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- range $volume, $secret := dict "http" $gateway.tlsSecret "webhook" $.Values.http.webhookSecret "webhook-token" $gateway.webhookTokenSecret }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret: {secretName: {{ $secret }}, defaultMode: 0440}
        {{- end }}
        {{- end }}
{{- if $gateway.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}-{{ $track }}
  labels: { {{- $selector -}} }
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}-{{ $track }}}
  minReplicas: {{ $gateway.replicas }}
  maxReplicas: {{ $gateway.autoscaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ $gateway.autoscaling.cpuPercent }}}
{{- end }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: { {{- $labels -}} }
spec:
  podSelector:
    matchLabels: { {{- $labels -}} }
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7604}]
      {{- with .Values.networkPolicy.clientsFrom }}
      from: {{ toJson . }}
      {{- end }}
    - ports: [{port: 7603}]
      {{- with .Values.networkPolicy.opsFrom }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
{{- end }}
