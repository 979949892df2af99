{{- define "gossamer.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- /* "yes" for an image of Valkey or Redis. */}}
{{- define "gossamer.isOtherServer" -}}
{{- if and (regexMatch "^(valkey|redis)" (base .)) (not (contains "gossamer" (base .))) }}yes{{ end }}
{{- end }}

{{- /* The same repository at the chart's version: (list $ image) */}}
{{- define "gossamer.atOwnVersion" -}}
{{ regexReplaceAll "(:[^:/@]+)?(@.*)?$" (last .) "" }}:{{ (first .).Chart.AppVersion }}
{{- end }}

{{- /*
The image of the agents and jobs, which needs the gossamer-reconcile of this chart.

A wrong choice is noticed: the job checks its own version before it touches a pod, and start.sh names the cause.
*/}}
{{- define "gossamer.toolImage" -}}
{{- $server := include "gossamer.image" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "gossamer.statefulSet" (list . 0)) }}
{{- $pod := dig "spec" "template" "spec" dict $set }}
{{- $running := dict }}
{{- range concat ($pod.initContainers | default list) ($pod.containers | default list) }}
{{- if not (include "gossamer.isOtherServer" .image) }}{{ $_ := set $running .name .image }}{{ end }}
{{- end }}
{{- $isOlderChart := and $set (ne (dig "metadata" "labels" "app.kubernetes.io/version" "" $set) .Chart.AppVersion) }}
{{- $image := .Values.rollout.image }}
{{- if not $image }}
{{- $isOld := $isOlderChart }}
{{- if include "gossamer.isOtherServer" $server }}
{{- $image = get $running "agent" | default (get $running "server") }}
{{- else }}
{{- $image = $server }}
{{- $hasOtherTools := eq (get $running "agent") (include "gossamer.atOwnVersion" (list . $server)) }}
{{- $isOld = and (eq $server (get $running "server")) (or $isOlderChart $hasOtherTools) }}
{{- end }}
{{- if not $image }}
{{- fail (printf "the agents and jobs need gossamer-reconcile, which %s lacks: set rollout.image to the image of gossamer-server %s"
  $server .Chart.AppVersion) }}
{{- end }}
{{- /* An image that the pods have had since an older chart cannot have this chart's tools, whatever its tag is. */}}
{{- if $isOld }}{{ $image = include "gossamer.atOwnVersion" (list . $image) }}{{ end }}
{{- end }}
{{- $image }}
{{- end }}
