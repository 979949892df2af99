apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-config
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
  annotations:
    gossamer/formed: {{ include "gossamer.formed" . | quote }}
data:
  server.conf: |
    {{- include "gossamer.config" . | nindent 4 }}
  # For the agents, which follow its changes.
  members: |
    {{- include "gossamer.members" . | nindent 4 }}
    {{- if and .Values.recreateLostShards (not .Values.join) }}
    recreate-lost-shards
    {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-launch
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
data:
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
{{- $old := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-scripts") }}
{{- $mounted := false }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $old) .Release.Name }}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
{{- range .spec.volumes }}
{{- $mounted = or $mounted (eq (dig "configMap" "name" "" .) $old.metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- if $mounted }}
---
# Pods of releases up to 0.4.0 have no agent, and run these probes and hooks until they are replaced.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $old.metadata.name }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
data: {{ toJson $old.data }}
{{- end }}
{{- $secrets := list }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $secrets = append $secrets .Release.Name }}
{{- end }}
{{- if and .Values.metrics.enabled (not .Values.metrics.existingSecret) }}
{{- $secrets = append $secrets (printf "%s-metrics" .Release.Name) }}
{{- end }}
{{- range $name := $secrets }}
{{- $secret := lookup "v1" "Secret" $.Release.Namespace $name }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "gossamer.labels" $ | nindent 4 }}
data:
  # An upgrade keeps the password.
  password: {{ dig "data" "password" (randAlphaNum 32 | b64enc) $secret }}
{{- end }}
{{- define "gossamer.config" -}}
cluster-enabled yes
cluster-node-timeout {{ mul .Values.nodeTimeoutSeconds 1000 }}
cluster-preferred-endpoint-type {{ .Values.endpoint }}
# The pods of a StatefulSet are one shard, whatever happens to the others.
cluster-allow-replica-migration no
protected-mode no
# The pod's address may be of either family. The dash makes IPv6 optional, for machines that have it disabled.
bind * -::*
maxmemory {{ include "gossamer.maxmemory" . }}
maxmemory-policy {{ .Values.maxmemoryPolicy }}
{{- with sub (include "gossamer.bytes" .Values.memory) (include "gossamer.maxmemory" .) }}
# Clients and replication have to fit into the rest of the container's memory.
maxmemory-clients {{ div . 4 }}
client-output-buffer-limit replica {{ div . 2 }} {{ div . 8 }} 60
{{- end }}
{{- if eq .Values.persistence.mode "none" }}
save ""
{{- else }}
save 3600 1 300 100 60 10000
{{- end }}
appendonly {{ eq .Values.persistence.mode "aof" | ternary "yes" "no" }}
{{- if .Values.tls.secret }}
tls-auth-clients {{ .Values.tls.clientCertificates | ternary "yes" "no" }}
# The kubelet brings a renewed Secret to running pods.
tls-auto-reload-interval 60
{{- end }}
{{- include "gossamer.syncConfig" . }}
{{- range $directive, $value := .Values.config }}
{{ $directive }} {{ include "gossamer.setting" $value }}
{{- end }}
{{- end }}
