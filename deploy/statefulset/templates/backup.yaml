{{- if .Values.backup.location }}
# The cluster runs the backups itself. This job stores the schedule, and retries until it is up.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-backup
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 10
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ .Release.Name }}-backup}
    spec:
      restartPolicy: OnFailure
      {{- include "codegraph.pod" . | nindent 6 }}
      {{- include "codegraph.scheduling" .Values | nindent 6 }}
      containers:
        - name: schedule
          {{- include "codegraph.image" . | nindent 10 }}
          command: [/cgctl]
          args:
            - backup
            - schedule
            - {{ printf "--to=%s" .Values.backup.location | quote }}
            - --every={{ .Values.backup.every }}
            - --keep={{ .Values.backup.keep }}
          env:
            {{- include "codegraph.clientEnv" . | nindent 12 }}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 256Mi}
          {{- include "codegraph.container" . | nindent 10 }}
          volumeMounts:
            {{- include "codegraph.clientMounts" . | nindent 12 }}
      volumes:
        {{- include "codegraph.clientVolumes" (list . "") | nindent 8 }}
{{- end }}
