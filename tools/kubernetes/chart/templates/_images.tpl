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
{{- if not (include "gossamer.isOtherServer" .image) }}{{ $_ := set $running .name .image }}{{ end }}
{{- end }}
{{- $isOlderChart := and $set (ne (dig "metadata" "labels" "app.kubernetes.io/version" "" $set) .Chart.AppVersion) }}
{{- $image := .Values.rollout.image }}
{{- $isOld := false }}
{{- if $image }}
{{- $isOld = regexMatch ":0[.][1-5][.]0(@.*)?$" $image }}
{{- else if include "gossamer.isOtherServer" $server }}
{{- $image = get $running "agent" | default (get $running "server") }}
{{- $isOld = and $image $isOlderChart }}
{{- else }}
{{- /* An image that the pods have had since an older chart cannot have this chart's tools, whatever its tag is. */}}
{{- $image = $server }}
{{- $hasOtherTools := eq (get $running "agent") (include "gossamer.atOwnVersion" (list . $server)) }}
{{- $isOld = or (and (eq $server (get $running "server")) (or $isOlderChart $hasOtherTools))
  (regexMatch ":v?0[.][1-5][.]0([-_][^:/@]*)?(@.*)?$" $server) }}
{{- end }}
{{- /* The name of an earlier release pins only the server. */}}
{{- if $isOld }}{{ $image = include "gossamer.atOwnVersion" (list . $image) }}{{ end }}
{{- if and (not $image) (eq .Values.rollout.order "replicasFirst") }}
{{- fail "rollout.order=replicasFirst needs gossamer-reconcile: set rollout.image to the image of gossamer-server" }}
{{- end }}
{{- $image }}
{{- end }}
