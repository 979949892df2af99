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
  # Any other job stops.
  job: {{ include "gossamer.formJob" . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gossamer.scripts" . }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
data:
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
{{- $mounted := list }}
{{- range include "gossamer.runningServers" . | fromJsonArray }}{{ $mounted = concat $mounted .configMaps }}{{ end }}
{{- $name := print .Release.Name "-scripts" }}
{{- $old := lookup "v1" "ConfigMap" .Release.Namespace $name }}
{{- if and (has $name $mounted) (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $old) .Release.Name) }}
---
# Chart 0.6.0 could install pods without an agent. They run these scripts until they are replaced.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote $name }}
  labels:
    {{- include "gossamer.labels" $ | nindent 4 }}
data: {{ toJson $old.data }}
{{- end }}
{{- /* The name of each Secret, and the password that it gets if it does not exist. */}}
{{- $secrets := dict }}
{{- $used := include "gossamer.runningSecrets" . | fromJsonArray }}
{{- $own := lookup "v1" "Secret" .Release.Namespace .Release.Name }}
{{- $isOwn := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $own) .Release.Name }}
{{- if or (and .Values.auth.enabled (not .Values.auth.existingSecret)) (and $isOwn (has .Release.Name $used)) }}
{{- $_ := set $secrets .Release.Name "" }}
{{- range $used }}{{ $_ := set $secrets $.Release.Name (lookup "v1" "Secret" $.Release.Namespace . | dig "data" "password" "") }}{{ end }}
{{- end }}
{{- if and .Values.metrics.enabled (not .Values.metrics.existingSecret) }}
{{- $_ := set $secrets (printf "%s-metrics" .Release.Name) "" }}
{{- end }}
{{- range $name, $password := $secrets }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ quote $name }}
  labels:
    {{- include "gossamer.labels" $ | nindent 4 }}
data:
  # An upgrade keeps the password, and the Secret for as long as a server uses it.
  password: {{ lookup "v1" "Secret" $.Release.Namespace $name | dig "data" "password" ($password | default (randAlphaNum 32 | b64enc)) }}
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
