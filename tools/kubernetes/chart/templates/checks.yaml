{{- /* Stops an upgrade that could not be finished, before Helm has run a hook or applied an object. This renders nothing. */}}

{{- /* This chart would delete the scripts that such pods run. */}}
{{- range include "gossamer.objects" (list . "v1" "Pod") | fromJsonArray }}
{{- $version := get .metadata.labels "app.kubernetes.io/version" }}
{{- if and (hasKey .metadata.labels "gossamer/shard") (not .metadata.deletionTimestamp) (regexMatch "^0[.][1-5][.]" $version) }}
{{- fail (printf "pod %s is of chart %s; upgrade to chart 0.6.0 first, and let its rollout finish" .metadata.name $version) }}
{{- end }}
{{- end }}

{{- /* Kubernetes rejects a changed volumeClaimTemplate, but only after Helm has applied other objects. */}}
{{- $wanted := .Values.persistence }}
{{- range $shard := until (int .Values.shards) }}
{{- $name := include "gossamer.statefulSet" (list $ $shard) }}
{{- range lookup "apps/v1" "StatefulSet" $.Release.Namespace $name | dig "spec" "volumeClaimTemplates" list }}
{{- $size := .spec.resources.requests.storage }}
{{- $class := .spec.storageClassName | default "" }}
{{- if or (ne (include "gossamer.bytes" $size) (include "gossamer.bytes" $wanted.size)) (ne $class ($wanted.storageClass | default "")) }}
{{- fail (printf "StatefulSet %s has persistence.size=%s and persistence.storageClass=%q, which an upgrade cannot change; %s"
  $name $size $class "see \"Expand volumes\" in tools/manual/server/kubernetes_operations.md") }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The job would look for the old pods at the new port. */}}
{{- $reinstall := "to change that, uninstall and install again, which keeps the data" }}
{{- range lookup "v1" "Service" .Release.Namespace .Release.Name | dig "spec" "ports" list }}
{{- if and (ne (int .port) (int $.Values.port)) (eq $.Values.rollout.order "replicasFirst") }}
{{- fail (printf "the release has port=%v; %s" .port $reinstall) }}
{{- end }}
{{- end }}

{{- /* Old and new pods have to talk to each other, unless Kubernetes replaces all of them at once. A value that some server has
already is accepted, so that a change that was made with other tools can be taken back. */}}
{{- $servers := include "gossamer.runningServers" . | fromJsonArray }}
{{- if and $servers (or (eq .Values.rollout.order "replicasFirst") (gt (int .Values.replicas) 0)) }}
{{- $values := dict "auth" (.Values.auth.enabled | ternary "a password" "no password")
  "tls" (empty .Values.tls.secret | ternary "no TLS" "TLS") }}
{{- if eq .Values.rollout.order "replicasFirst" }}{{ $_ := set $values "domain" (print "the domain " (include "gossamer.domain" .)) }}{{ end }}
{{- range $key, $value := $values }}
{{- $used := list }}
{{- range $servers }}{{ $used = append $used (get . $key) }}{{ end }}
{{- if not (has $value $used) }}
{{- fail (printf "the servers use %s, and the values ask for %s; %s" (first $used) $value $reinstall) }}
{{- end }}
{{- end }}

{{- /* The pods of another Secret have to log in to the old ones, and accept their logins. */}}
{{- $name := include "gossamer.secret" . }}
{{- $new := lookup "v1" "Secret" .Release.Namespace $name | dig "data" dict }}
{{- range $old := include "gossamer.runningSecrets" . | fromJsonArray }}
{{- $password := lookup "v1" "Secret" $.Release.Namespace $old | dig "data" "password" "" }}
{{- if and $.Values.auth.existingSecret (ne $old $name) (not (get $new "password")) }}
{{- fail (printf "the Secret %s does not exist or has no key `password`; create it before the servers move to it" $name) }}
{{- else if and $.Values.auth.enabled $new $password (ne $password (get $new "password")) }}
{{- if ne $password (get $new "previous-password") }}
{{- fail (printf "the servers use the password of the Secret %s; add it to the Secret %s as previous-password" $old $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Only running servers can give their slots away. */}}
{{- $first := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "gossamer.statefulSet" (list . 0)) }}
{{- if and $first (eq (int $first.spec.replicas) 0) }}
{{- with include "gossamer.leaving" . | fromJsonArray }}
{{- fail (printf "%s has to be drained, but the servers are stopped; start them with an upgrade that keeps `shards` and `replicas`"
  (first . | splitList "." | first)) }}
{{- end }}
{{- end }}
