{{- /* What Helm can see of the installed release. Without cluster access, it sees nothing. */}}

{{- /* The release's objects of one kind, as a JSON list: (list $ apiVersion kind) */}}
{{- define "gossamer.objects" -}}
{{- $root := first . }}
{{- $own := list }}
{{- range (lookup (index . 1) (index . 2) $root.Release.Namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (eq (get $labels "app.kubernetes.io/name") "gossamer") (eq (get $labels "app.kubernetes.io/instance") $root.Release.Name) }}
{{- $own = append $own . }}
{{- end }}
{{- end }}
{{- toJson $own }}
{{- end }}

{{- /* The settings of the server pods that exist or are about to, as a JSON list without duplicates. */}}
{{- define "gossamer.runningServers" -}}
{{- $specs := list }}
{{- range include "gossamer.objects" (list . "v1" "Pod") | fromJsonArray }}
{{- if and (hasKey .metadata.labels "gossamer/shard") (not .metadata.deletionTimestamp) }}{{ $specs = append $specs .spec }}{{ end }}
{{- end }}
{{- if not $specs }}
{{- range include "gossamer.objects" (list . "apps/v1" "StatefulSet") | fromJsonArray }}
{{- if gt (int .spec.replicas) 0 }}{{ $specs = append $specs .spec.template.spec }}{{ end }}
{{- end }}
{{- end }}
{{- $servers := list }}
{{- range $specs }}
{{- $server := dict "auth" "no password" "secret" "" "tls" "no TLS" "domain" "" "configMaps" list }}
{{- range .containers }}
{{- range eq .name "server" | ternary .env list }}
{{- if eq .name "REDISCLI_AUTH" }}{{ $_ := set $server "auth" "a password" }}
{{- $_ := set $server "secret" (dig "valueFrom" "secretKeyRef" "name" "" .) }}{{ end }}
{{- if eq .name "TLS" }}{{ $_ := set $server "tls" "TLS" }}{{ end }}
{{- if eq .name "NODE" }}{{ $_ := set $server "domain" (regexReplaceAll "^[^.]*[.](.*):[0-9]+$" .value "the domain ${1}") }}{{ end }}
{{- end }}
{{- end }}
{{- range .volumes }}{{ $_ := set $server "configMaps" (append $server.configMaps (dig "configMap" "name" "" .)) }}{{ end }}
{{- $servers = append $servers $server | uniq }}
{{- end }}
{{- toJson $servers }}
{{- end }}

{{- /* The names of their Secrets, as a JSON list. */}}
{{- define "gossamer.runningSecrets" -}}
{{- $names := list }}
{{- range include "gossamer.runningServers" . | fromJsonArray }}{{ $names = append $names .secret }}{{ end }}
{{- compact $names | uniq | toJson }}
{{- end }}

{{- /*
The addresses of the pods that these values take away, as a JSON list. A StatefulSet that was scaled down or deleted does not show
its pods, so the last list of members counts too, and for a shard outside that list its volume claims.
*/}}
{{- define "gossamer.leaving" -}}
{{- $pods := dict }}
{{- $config := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-config") }}
{{- range $shard, $line := dig "data" "members" "" $config | splitList "\n" }}
{{- if contains ":" $line }}{{ $_ := set $pods (toString $shard) (splitList " " $line | len) }}{{ end }}
{{- end }}
{{- range include "gossamer.objects" (list . "apps/v1" "StatefulSet") | fromJsonArray }}
{{- $shard := get .metadata.labels "gossamer/shard" }}
{{- $count := max .spec.replicas (get $pods $shard | default 0) }}
{{- if and $shard (ge (int $shard) (int $.Values.shards)) (not (hasKey $pods $shard)) }}
{{- range include "gossamer.objects" (list $ "v1" "PersistentVolumeClaim") | fromJsonArray }}
{{- if eq (get .metadata.labels "gossamer/shard") $shard }}{{ $count = max $count (splitList "-" .metadata.name | last | add1) }}{{ end }}
{{- end }}
{{- end }}
{{- if $shard }}{{ $_ := set $pods $shard $count }}{{ end }}
{{- end }}
{{- $leaving := list }}
{{- range $shard, $count := $pods }}
{{- range $ordinal := until (int $count) }}
{{- if or (ge (int $shard) (int $.Values.shards)) (gt $ordinal (int $.Values.replicas)) }}
{{- $leaving = append $leaving (include "gossamer.node" (list $ $shard $ordinal)) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $leaving }}
{{- end }}

{{- /* "yes" once a job has formed the cluster. Each upgrade deletes the previous job, so an annotation remembers it. */}}
{{- define "gossamer.formed" -}}
{{- $formed := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-config") | dig "metadata" "annotations" "gossamer/formed" "no" }}
{{- range include "gossamer.objects" (list . "batch/v1" "Job") | fromJsonArray }}
{{- if and (hasPrefix (print $.Release.Name "-form-") .metadata.name) (dig "status" "succeeded" 0 .) }}
{{- $formed = "yes" }}
{{- end }}
{{- end }}
{{- $formed }}
{{- end }}
