# Lists nodes from the moment they start: they must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: { {{- include "codegraph.labels" . }}, app.kubernetes.io/component: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { {{- include "codegraph.labels" . -}} }
  ports:
    - {name: peer, port: 7601, targetPort: peer}
    - {name: gossip, port: 7602, targetPort: gossip}
    - {name: gossip-udp, port: 7602, targetPort: gossip-udp, protocol: UDP}
    {{- if .Values.monitoring.serviceMonitor }}
    - {name: ops, port: 7603, targetPort: ops}
    {{- end }}
---
# For clients: any ready node takes any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: { {{- include "codegraph.labels" . -}} }
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: { {{- include "codegraph.labels" . -}} }
  ports:
    - {name: client, port: 7600, targetPort: client}
    {{- if .Values.http.enabled }}
    - {name: https, port: 7604, targetPort: http}
    {{- end }}
