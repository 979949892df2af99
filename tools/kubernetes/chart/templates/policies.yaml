apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ quote .Release.Name }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
spec:
  # Of all shards together: two primaries that leave at once would need each other's votes.
  maxUnavailable: 1
  {{- with .Values.unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "gossamer.servers" . | nindent 6 }}
{{- if not .Values.serviceAccount.name }}
---
# It has no permissions, except those of zones.yaml.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ quote .Release.Name }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- $policy := include "gossamer.networkPolicy" . }}
{{- if $policy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ quote .Release.Name }}
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "gossamer.servers" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The bus asks for no password: only servers of this release may reach it.
    - from:
        - podSelector:
            matchLabels:
              {{- include "gossamer.release" . | nindent 14 }}
      ports: [{port: client}, {port: bus}]
    {{- if eq $policy "bus" }}
    {{- $bus := add .Values.port 10000 }}
    # A policy closes whatever it does not open. The named ports are for network plugins that do not support ranges.
    - ports:
        - {port: client}
        {{- if .Values.metrics.enabled }}
        - {port: metrics}
        {{- end }}
        - {port: 1, endPort: {{ sub $bus 1 }}}
        {{- if lt $bus 65535 }}
        - {port: {{ add1 $bus }}, endPort: 65535}
        {{- end }}
        - {protocol: UDP}
        - {protocol: SCTP}
    {{- else }}
    # From anywhere in the namespace, unless clients are named.
    - from:
        {{- .Values.networkPolicy.clients | default (list (dict "podSelector" dict)) | toYaml | nindent 8 }}
      ports: [{port: client}]
    {{- if .Values.metrics.enabled }}
    - ports: [{port: metrics}]
    {{- end }}
    {{- end }}
{{- end }}
