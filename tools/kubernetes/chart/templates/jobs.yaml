{{- $domain := include "gossamer.domain" . }}
{{- $shards := include "gossamer.members" . | splitList "\n" }}
{{- $migration := .Values.atomicMigration | default false | ternary "atomic" "" }}
{{- $rolls := eq .Values.rollout.order "replicasFirst" }}
# Forms the cluster, takes in what is new and restarts what is old. Each release and upgrade has a job of its own, so that one that
# failed is tried again by `helm upgrade`.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "gossamer.formJob" . }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
spec:
  backoffLimit: 10
  template:
    {{- include "gossamer.jobPod" (dict "root" . "rolls" $rolls
      "command" (concat (list "gossamer-reconcile" "apply") $shards)
      "environment" (dict "JOIN" .Values.join "REBALANCE" (.Values.rebalance | ternary "yes" "no")
        "SPREAD" (eq .Values.placement.zones "any" | ternary "no" "yes")
        "FORMED" (.Values.recreateLostShards | default false | ternary "no" (include "gossamer.formed" .))
        "MIGRATION" $migration "SYNC" (include "gossamer.sync" .))) | nindent 4 }}
{{- $leaving := list }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (hasKey $labels "gossamer/shard") }}
{{- $shard := get $labels "gossamer/shard" | int }}
{{- range $ordinal := until (int .spec.replicas) }}
{{- if or (ge $shard (int $.Values.shards)) (gt $ordinal (int $.Values.replicas)) }}
{{- $leaving = append $leaving (printf "%s-%d-%d.%s:%v" $.Release.Name $shard $ordinal $domain $.Values.port) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if $leaving }}
---
# Before pods are taken away their slots go to those that stay.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-retire
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 10
  template:
    {{- include "gossamer.jobPod" (dict "root" . "environment" (dict "MIGRATION" $migration "SKIP_UNKNOWN" "yes")
      "command" (concat (list "gossamer-reconcile" "retire" (first $shards | splitList " " | first)) $leaving)) | nindent 4 }}
{{- end }}
