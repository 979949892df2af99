{{- with include "gossamer.gate" . }}
# `--wait` and `--atomic` wait for no job, and take a StatefulSet that the job restarts for ready. They do wait for this Deployment,
# whose pod is never scheduled, until the job has finished and scales it to zero.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ . }}
  labels:
    {{- include "gossamer.labels" $ | nindent 4 }}
spec:
  # No `replicas`, so that Helm does not own the field. The deadline is Helm's.
  progressDeadlineSeconds: 2147483647
  {{- include "gossamer.idlePod" (dict "root" $ "name" .) | nindent 2 }}
{{- end }}
