{{- /* Where the pods of a shard go: (dict "root" $ "shard" number) */}}
{{- define "gossamer.placement" -}}
{{- $place := .root.Values.placement }}
{{- if ne $place.zones "any" }}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: {{ eq $place.zones "hard" | ternary "DoNotSchedule" "ScheduleAnyway" }}
    labelSelector:
      {{- include "gossamer.shard" . | nindent 6 }}
{{- end }}
{{- if or (ne $place.zones "any") (ne $place.hosts "any") }}
affinity:
  podAntiAffinity:
    {{- if eq $place.hosts "hard" }}
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          {{- include "gossamer.shard" . | nindent 10 }}
    {{- end }}
    preferredDuringSchedulingIgnoredDuringExecution:
      {{- if eq $place.hosts "soft" }}
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            {{- include "gossamer.shard" . | nindent 12 }}
      {{- end }}
      {{- if ne $place.zones "any" }}
      - weight: 100
        podAffinityTerm:
          topologyKey: topology.kubernetes.io/zone
          labelSelector:
            {{- include "gossamer.shard" . | nindent 12 }}
      # The first pods of the shards begin as primaries. No zone shall have most of them, as their votes replace the dead.
      - weight: 10
        podAffinityTerm:
          topologyKey: topology.kubernetes.io/zone
          matchLabelKeys: [apps.kubernetes.io/pod-index]
          labelSelector:
            matchLabels:
              {{- include "gossamer.servers" .root | nindent 14 }}
      {{- end }}
{{- end }}
{{- include "gossamer.machines" .root }}
{{- end }}

{{- /* Which machines all pods of the release may use, those of jobs included. */}}
{{- define "gossamer.machines" -}}
{{- $place := .Values.placement }}
{{- with $place.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $place.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $place.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- end }}

{{- /* What selects the pods of one shard, with the argument of gossamer.placement. */}}
{{- define "gossamer.shard" -}}
matchLabels:
  {{- include "gossamer.servers" .root | nindent 2 }}
  gossamer/shard: {{ .shard | quote }}
{{- end }}
