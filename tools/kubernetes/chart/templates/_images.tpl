{{- define "gossamer.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- /* The same repository at the chart's version: (list $ image) */}}
{{- define "gossamer.atOwnVersion" -}}
{{ regexReplaceAll "(:[^:/@]+)?(@.*)?$" (last .) "" }}:{{ (first .).Chart.AppVersion }}
{{- end }}

{{- /*
The image of the agents and jobs, which needs the gossamer-reconcile of this chart. It is empty if no image of Gossamer is known; the
pods then run the scripts of without-agent/.

A wrong choice is noticed: the job checks its own version before it touches a pod, and start.sh names the cause.
*/}}
{{- define "gossamer.toolImage" -}}
{{- $server := include "gossamer.image" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "gossamer.statefulSet" (list . 0)) }}
{{- $pod := dig "spec" "template" "spec" dict $set }}
{{- $running := dict }}
{{- range concat ($pod.initContainers | default list) ($pod.containers | default list) }}
{{- if not (regexMatch "^(valkey|redis)" (base .image)) }}{{ $_ := set $running .name .image }}{{ end }}
{{- end }}
{{- $image := .Values.rollout.image }}
{{- if not (or $image (regexMatch "^(valkey|redis)" (base $server)) (eq $server (get $running "server"))) }}
{{- $image = $server }}
{{- end }}
{{- /* Without a new image, the pods keep their tools, unless those belong to another version of the chart. */}}
{{- $kept := get $running "agent" | default (get $running "server") }}
{{- if and (not $image) $kept }}
{{- $isCurrent := eq (dig "metadata" "labels" "app.kubernetes.io/version" "" $set) .Chart.AppVersion }}
{{- $image = $isCurrent | ternary $kept (include "gossamer.atOwnVersion" (list . $kept)) }}
{{- end }}
{{- /* The name of an earlier release pins only the server. */}}
{{- if regexMatch ":v?0[.][1-5]([.]0)?([-_][^:/@]*)?(@.*)?$" $image }}
{{- $image = include "gossamer.atOwnVersion" (list . $image) }}
{{- end }}
{{- if and (not $image) (eq .Values.rollout.order "replicasFirst") }}
{{- fail "rollout.order=replicasFirst needs gossamer-reconcile: set rollout.image to the image of gossamer-server" }}
{{- end }}
{{- $image }}
{{- end }}
