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
  {{- $args := list "backup" "schedule" (printf "--to=%s" .Values.backup.location)
    (printf "--every=%s" .Values.backup.every) (printf "--keep=%d" (int .Values.backup.keep)) }}
  {{- include "codegraph.job" (list . "schedule" $args) | nindent 2 }}
{{- end }}
