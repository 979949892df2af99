{{- /* What stands for a long release name in the names of shards. */}}
{{- define "gossamer.shortName" -}}
{{ trunc 37 .Release.Name | trimSuffix "-" }}-{{ sha256sum .Release.Name | trunc 8 }}
{{- end }}

{{- /* The StatefulSet of a shard: (list $ number). A pod's label has this name and 11 more characters, and may have 63. */}}
{{- define "gossamer.statefulSet" -}}
{{- $name := printf "%s-%d" (first .).Release.Name (last . | int) }}
{{- le (len $name) 52 | ternary $name (printf "%s-%d" (include "gossamer.shortName" (first .)) (last . | int)) }}
{{- end }}

{{- define "gossamer.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- /* The address of a pod: (list $ shard ordinal) */}}
{{- define "gossamer.node" -}}
{{- $root := first . }}
{{- printf "%s-%d.%s:%v" (include "gossamer.statefulSet" (initial .)) (last . | int) (include "gossamer.domain" $root) $root.Values.port }}
{{- end }}

{{- /* The addresses of the pods, with a line for each shard. */}}
{{- define "gossamer.members" -}}
{{- $shards := list }}
{{- range $shard := until (int .Values.shards) }}
{{- $nodes := list }}
{{- range $ordinal := until (int (add1 $.Values.replicas)) }}
{{- $nodes = append $nodes (include "gossamer.node" (list $ $shard $ordinal)) }}
{{- end }}
{{- $shards = append $shards (join " " $nodes) }}
{{- end }}
{{- join "\n" $shards }}
{{- end }}

{{- /* "yes" if Helm talks to the cluster. Otherwise every lookup is empty, and hooks may be applied as ordinary objects. */}}
{{- define "gossamer.isLive" -}}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}yes{{ end }}
{{- end }}

{{- /* A job is immutable, and tools that render without cluster access always have revision 1. */}}
{{- define "gossamer.formJob" -}}
{{- if include "gossamer.isLive" . }}
{{- .Release.Name }}-form-{{ .Release.Revision }}
{{- else }}
{{- $inputs := list .Values .Chart.Version .Chart.AppVersion .Release.Name .Release.Revision }}
{{- trunc 49 .Release.Name }}-form-{{ toJson $inputs | sha256sum | trunc 8 }}
{{- end }}
{{- end }}

{{- /* The Deployment of gate.yaml, if there is one. */}}
{{- define "gossamer.gate" -}}
{{- if and (eq .Values.rollout.order "replicasFirst") (include "gossamer.isLive" .) }}
{{- .Release.Name }}-wait-{{ .Release.Revision }}
{{- end }}
{{- end }}

{{- /* The ConfigMap with the scripts. They speak to the agent, so a pod must never get those of another protocol. */}}
{{- define "gossamer.scripts" -}}
{{ .Release.Name }}-start
{{- end }}

{{- define "gossamer.secret" -}}
{{ .Values.auth.existingSecret | default .Release.Name }}
{{- end }}

{{- define "gossamer.serviceAccount" -}}
{{ .Values.serviceAccount.name | default .Release.Name }}
{{- end }}
