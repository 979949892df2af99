# For clients: any node that is ready tells them of all others.
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .Release.Name }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
spec:
  {{- include "gossamer.ipFamilies" . }}
  selector:
    {{- include "gossamer.servers" . | nindent 4 }}
  ports: [{name: client, port: {{ .Values.port }}, targetPort: client}]
---
# Gives each pod a name that survives it, also while it is not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
spec:
  {{- include "gossamer.ipFamilies" . }}
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "gossamer.servers" . | nindent 4 }}
  ports: [{name: client, port: {{ .Values.port }}}, {name: bus, port: {{ add .Values.port 10000 }}}]
{{- if eq .Values.endpoint "ip" }}
{{- range $shard := until (int .Values.shards) }}
{{- range $ordinal := until (int (add1 $.Values.replicas)) }}
---
# An address that survives the pod.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gossamer.statefulSet" (list $ $shard) }}-{{ $ordinal }}
  labels:
    {{- include "gossamer.labels" $ | nindent 4 }}
  {{- include "gossamer.keep" $shard }}
spec:
  {{- with $.Values.ipFamilies }}
  # A node announces only one address.
  ipFamilies: [{{ first . }}]
  {{- end }}
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ include "gossamer.statefulSet" (list $ $shard) }}-{{ $ordinal }}}
  ports: [{name: client, port: {{ $.Values.port }}}, {name: bus, port: {{ add $.Values.port 10000 }}}]
{{- end }}
{{- end }}
{{- end }}
