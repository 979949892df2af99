{{- /*
Fills in a file of ../monitoring: (dict "root" $ "file" name). PromQL strings get single quotes, which JSON need not escape.

  PODS                label matchers for the servers of the release
  EXPECTED            a vector with the labels `namespace` and `pod` for each server that should exist
  COPIES              the number of pods in a shard
  NAMESPACE, RELEASE  their names
*/}}
{{- define "gossamer.monitoring" -}}
{{- $release := .root.Release }}
{{- $shards := list }}
{{- $prefixes := list }}
{{- range $shard := until (int .root.Values.shards) }}
{{- $set := include "gossamer.statefulSet" (list $.root $shard) }}
{{- $prefixes = append $prefixes (trimSuffix (printf "-%d" $shard) $set) | uniq }}
{{- $pods := list }}
{{- range $ordinal := until (int (add1 $.root.Values.replicas)) }}
{{- $pods = append $pods (printf "label_replace(vector(1), 'pod', '%s-%d', '', '')" $set $ordinal) }}
{{- end }}
{{- $shards = append $shards (printf "(%s)" (join " or " $pods)) }}
{{- end }}
{{- .root.Files.Get (printf "monitoring/%s" .file)
  | replace "EXPECTED" (printf "label_replace(%s, 'namespace', 'NAMESPACE', '', '')" (join " or " $shards))
  | replace "COPIES" (add1 .root.Values.replicas | toString)
  | replace "PODS" (printf "namespace='NAMESPACE', pod=~'%s-[0-9]+-[0-9]+'" (join "-[0-9]+-[0-9]+|" $prefixes))
  | replace "NAMESPACE" $release.Namespace | replace "RELEASE" $release.Name }}
{{- end }}
{{- if and .Values.metrics.enabled .Values.metrics.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ quote .Release.Name }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "gossamer.servers" . | nindent 6 }}
  podMetricsEndpoints: [{port: metrics}]
{{- end }}
{{- if and .Values.metrics.enabled .Values.metrics.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ quote .Release.Name }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
spec:
  {{- include "gossamer.monitoring" (dict "root" . "file" "alerts.yaml") | nindent 2 }}
{{- end }}
{{- if and .Values.metrics.enabled .Values.metrics.dashboard }}
---
# Grafana's side-car finds dashboards by this label.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboard
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  gossamer-{{ .Release.Namespace }}-{{ .Release.Name }}.json: |
    {{- include "gossamer.monitoring" (dict "root" . "file" "dashboard.json") | nindent 4 }}
{{- end }}
