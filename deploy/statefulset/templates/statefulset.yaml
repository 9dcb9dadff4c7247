{{- $name := .Release.Name }}
{{- if lt (int .Values.replicas) (int .Values.bootstrapExpect) }}
{{- fail "replicas must be at least bootstrapExpect" }}
{{- end }}
{{- $join := list }}
{{- range until (int .Values.bootstrapExpect) }}
{{- $join = append $join (printf "%s-%d.%s-peers:7602" $name . $name) }}
{{- end }}
{{- $generated := eq .Values.tls.mode "generated" }}
{{- $workerSecret := include "codegraph.workerSecret" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: { {{- include "codegraph.labels" . -}} }
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicas }}
  # The nodes bootstrap together: none is ready until all have started.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: { {{- include "codegraph.labels" . -}} }
  template:
    metadata:
      labels:
        {{- include "codegraph.podLabels" (list (include "codegraph.labels" .) .Values) | nindent 8 }}
      annotations:
        checksum/config: {{ include "codegraph.config" . | sha256sum | quote }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "7603"
        prometheus.io/path: /metrics
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 30
      {{- include "codegraph.pod" . | nindent 6 }}
      {{- include "codegraph.scheduling" .Values | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      affinity:
        {{- include "codegraph.affinity" . | nindent 8 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: {{ .Values.placement.zones }}
          labelSelector:
            matchLabels: { {{- include "codegraph.labels" . -}} }
      {{- if $generated }}
      # Helm cannot put the peer URI into a certificate. Only this container sees the CA's key.
      initContainers:
        - name: certificate
          {{- include "codegraph.image" . | nindent 10 }}
          command: [/cgctl]
          args:
            - certs
            - node
            {{- range include "codegraph.dnsNames" . | splitList "," }}
            - {{ quote . }}
            {{- end }}
            - 127.0.0.1
            - --cluster-name={{ $name }}
            - --ca-cert=/etc/codegraph-ca/ca.crt
            - --ca-key=/etc/codegraph-ca/ca.key
            - --dir=/etc/codegraph-node
            - --name=tls
            - --lifetime=3650d
            - --force
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 256Mi}
          {{- include "codegraph.container" . | nindent 10 }}
          volumeMounts:
            - {name: ca, mountPath: /etc/codegraph-ca, readOnly: true}
            - {name: node, mountPath: /etc/codegraph-node}
      {{- end }}
      containers:
        - name: codegraphd
          {{- include "codegraph.image" . | nindent 10 }}
          command: [/codegraphd]
          args:
            - start
            - --config=/etc/codegraph/node.yaml
            - --data-dir=/var/lib/codegraph
            - --cluster-name={{ $name }}
            - --listen-client=0.0.0.0:7600
            - --listen-peer=0.0.0.0:7601
            - --listen-gossip=0.0.0.0:7602
            - --listen-ops=0.0.0.0:7603
            - --advertise-host=$(POD_NAME).{{ $name }}-peers.$(POD_NAMESPACE).svc
            - --join={{ join "," $join }}
            - --bootstrap-expect={{ .Values.bootstrapExpect }}
            - --locality=zone=$(ZONE),host=$(NODE_NAME)
            - --tls-cert=/etc/codegraph-{{ ternary "node" "tls" $generated }}/tls.crt
            - --tls-key=/etc/codegraph-{{ ternary "node" "tls" $generated }}/tls.key
            - --tls-ca=/etc/codegraph-tls/ca.crt
            {{- if .Values.auth.enabled }}
            - --auth-bootstrap-token-file=/etc/codegraph-auth/token
            {{- end }}
            {{- if .Values.gossip.encrypted }}
            - --gossip-key-file=/etc/codegraph-gossip/keys
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: ZONE # empty before Kubernetes 1.35
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- if .Values.http.enabled }}
            {{- include "codegraph.httpEnv" (list . $name) | nindent 12 }}
            {{- end }}
            {{- if $workerSecret }}
            - {name: CODEGRAPH_AUTH_WORKER_TOKEN_FILE, value: /etc/codegraph-worker-token/token}
            {{- end }}
            # For `kubectl exec POD -- /cgctl`.
            {{- include "codegraph.clientEnv" . | nindent 12 }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom: [{secretRef: {name: {{ . }}}}]
          {{- end }}
          ports:
            - {name: client, containerPort: 7600}
            - {name: peer, containerPort: 7601}
            - {name: gossip, containerPort: 7602}
            - {name: gossip-udp, containerPort: 7602, protocol: UDP}
            - {name: ops, containerPort: 7603}
            {{- if .Values.http.enabled }}
            - {name: http, containerPort: 7604}
            {{- end }}
          # Keeps serving until the Service has dropped the pod.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          # Ten minutes to find the other nodes and replay the log.
          startupProbe:
            httpGet: {path: /startupz, port: ops}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /livez, port: ops}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready only once the replicas have caught up, so a rollout keeps every quorum.
          readinessProbe:
            httpGet: {path: /readyz, port: ops}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          {{- include "codegraph.container" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/codegraph}
            - {name: config, mountPath: /etc/codegraph, readOnly: true}
            {{- include "codegraph.clientMounts" . | nindent 12 }}
            {{- if $generated }}
            - {name: node, mountPath: /etc/codegraph-node, readOnly: true}
            {{- end }}
            {{- if .Values.gossip.encrypted }}
            - {name: gossip, mountPath: /etc/codegraph-gossip, readOnly: true}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - {name: backup, mountPath: /etc/codegraph-backup, readOnly: true}
            {{- end }}
            {{- if .Values.http.webhookSecret }}
            - {name: webhook, mountPath: /etc/codegraph-webhook, readOnly: true}
            {{- end }}
            {{- if $workerSecret }}
            - {name: worker-token, mountPath: /etc/codegraph-worker-token, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: config
          configMap: {name: {{ $name }}}
        - name: {{ ternary "ca" "tls" $generated }}
          secret: {secretName: {{ include "codegraph.tlsSecret" . }}, defaultMode: 0440}
        {{- if $generated }}
        - name: tls
          secret:
            secretName: {{ include "codegraph.tlsSecret" . }}
            items: [{key: ca.crt, path: ca.crt}]
        - name: node
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        {{- end }}
        {{- if .Values.auth.enabled }}
        - name: auth
          secret: {secretName: {{ include "codegraph.authSecret" . }}, defaultMode: 0440}
        {{- end }}
        {{- if .Values.gossip.encrypted }}
        - name: gossip
          secret:
            secretName: {{ .Values.gossip.existingSecret | default (printf "%s-gossip" $name) }}
            defaultMode: 0440
        {{- end }}
        {{- with .Values.backup.keySecret }}
        - name: backup
          secret: {secretName: {{ . }}, defaultMode: 0440}
        {{- end }}
        {{- with .Values.http.webhookSecret }}
        - name: webhook
          secret: {secretName: {{ . }}, defaultMode: 0440}
        {{- end }}
        {{- with $workerSecret }}
        - name: worker-token
          secret: {secretName: {{ . }}, defaultMode: 0440}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
