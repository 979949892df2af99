{{- $shards := include "gossamer.members" . | splitList "\n" }}
{{- $migration := .Values.atomicMigration | default false | ternary "atomic" "" }}
{{- $rolls := eq .Values.rollout.order "replicasFirst" }}
{{- $apply := concat (list "gossamer-reconcile" "apply") $shards (list (print "--needs-version=" .Chart.AppVersion)) }}
# Forms the cluster, takes in what is new and restarts what is old. Each release and upgrade has a job of its own, so that one that
# failed is tried again by `helm upgrade`.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "gossamer.formJob" . }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
spec:
  {{- include "gossamer.job" (dict "root" . "rolls" $rolls "command" $apply "retries" 10
    "environment" (dict "JOB" (include "gossamer.formJob" .) "GATE" (include "gossamer.gate" .)
      "JOIN" .Values.join "REBALANCE" (.Values.rebalance | ternary "yes" "no")
      "SPREAD" (eq .Values.placement.zones "any" | ternary "no" "yes")
      "FORMED" (.Values.recreateLostShards | default false | ternary "no" (include "gossamer.formed" .))
      "MIGRATION" $migration "SYNC" (include "gossamer.sync" .))) | nindent 2 }}
{{- with include "gossamer.leaving" . | fromJsonArray }}
{{- $current := lookup "v1" "ConfigMap" $.Release.Namespace (print $.Release.Name "-config") | dig "data" "job" "" }}
{{- $command := concat (list "gossamer-reconcile" "retire" (include "gossamer.node" (list $ 0 0))) . }}
{{- /*
Before pods are taken away their slots go to those that stay. The job precedes its revision, and stops when any revision is applied.

A Helm that waits takes a hook that someone has deleted or replaced for one that has succeeded, so a second job checks the result.
*/}}
{{- range $weight, $name := list "retire" "retire-ok" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
  labels:
    {{- include "gossamer.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: {{ quote $weight }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "gossamer.job" (dict "root" $ "command" $command "retries" (eq $weight 0 | ternary 10 0) "environment"
    (dict "JOB" $current "MIGRATION" $migration "SKIP_UNKNOWN" "yes" "CHECK" (eq $weight 0 | ternary "no" "yes"))) | nindent 2 }}
{{- end }}
{{- end }}
