{{- with include "codegraph.restoreFrom" . }}
# Runs once, before the schedule is stored. If it fails, no schedule is stored.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $.Release.Name }}-restore
  annotations:
    helm.sh/hook: post-install
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- $args := list "restore" (printf "--from=%s" .) "--wait" }}
  {{- with $.Values.restore.backup }}{{ $args = append $args (printf "--backup=%s" .) }}{{ end }}
  {{- with $.Values.restore.asOf }}{{ $args = append $args (printf "--as-of=%s" .) }}{{ end }}
  {{- include "codegraph.job" (list $ "restore" $args) | nindent 2 }}
{{- end }}
