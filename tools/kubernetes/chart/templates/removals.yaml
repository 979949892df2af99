{{- /*
Helm deletes whatever has the name of a hook before it creates the hook, and the hook afterwards. These empty hooks remove objects
that way, and need no rights in the cluster.

- Earlier hooks, unfinished jobs and the gates of other revisions go before anything else happens, since Helm removes neither a hook that
  it has stopped waiting for nor the objects of a failed revision. A rollback also removes those of its target, which Helm then creates
  again: the job has to finish or undo what the failed upgrade has begun.
- A rollback runs only the hooks of its target revision, which may know nothing of a shard that was added later. So the objects of
  such shards carry Helm's resource policy `keep`, and a rollback leaves them running. They go at an uninstall, and in an upgrade once
  the job `retire` has moved their slots away.

Only a Helm that talks to the cluster gets the hooks, since other tools would apply them in place of the real objects.
*/}}
{{- if include "gossamer.isLive" . }}
{{- $hooks := dict }}
{{- range $kind, $version := dict "Job" "batch/v1" "Deployment" "apps/v1" }}
{{- range include "gossamer.objects" (list $ $version $kind) | fromJsonArray }}
{{- $name := trimPrefix (print $.Release.Name "-") .metadata.name }}
{{- if or (regexMatch "^retire(-ok)?$" $name) (and (regexMatch "^(form|wait)-[0-9]+$" $name) (not (dig "status" "succeeded" 0 .))) }}
{{- $_ := set $hooks (printf "%s/%s" $kind .metadata.name) "pre-install,pre-upgrade" }}
{{- end }}
{{- end }}
{{- end }}
{{- $rerun := list (printf "Job/%s-retire" .Release.Name) (print "Job/" (include "gossamer.formJob" .)) }}
{{- with include "gossamer.gate" . }}{{ $rerun = append $rerun (print "Deployment/" .) }}{{ end }}
{{- range $rerun }}
{{- $_ := set $hooks . (list (get $hooks .) "pre-rollback" | compact | join ",") }}
{{- end }}
{{- $least := include "gossamer.leastShards" . | int }}
{{- range $kind, $version := dict "StatefulSet" "apps/v1" "Service" "v1" }}
{{- range include "gossamer.objects" (list $ $version $kind) | fromJsonArray }}
{{- $numbers := .metadata.name | trimPrefix (print $.Release.Name "-") | trimPrefix (print (include "gossamer.shortName" $) "-") }}
{{- if and (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name)
  (eq (dig "metadata" "annotations" "helm.sh/resource-policy" "" .) "keep")
  (regexMatch "^[0-9]+(-[0-9]+)?$" $numbers) (ge (splitList "-" $numbers | first | int) $least) }}
{{- $_ := set $hooks (printf "%s/%s" $kind .metadata.name) "pre-upgrade" }}
{{- end }}
{{- end }}
{{- end }}
{{- /* What this revision has stays until the uninstall. */}}
{{- range $shard := untilStep $least (int .Values.shards) 1 }}
{{- $name := include "gossamer.statefulSet" (list $ $shard) }}
{{- $_ := set $hooks (print "StatefulSet/" $name) "pre-delete" }}
{{- if eq $.Values.endpoint "ip" }}
{{- range $ordinal := until (int (add1 $.Values.replicas)) }}
{{- $_ := set $hooks (printf "Service/%s-%d" $name $ordinal) "pre-delete" }}
{{- end }}
{{- end }}
{{- end }}
{{- range $object, $hook := $hooks }}
{{- $kind := dir $object }}
---
apiVersion: {{ get (dict "Service" "v1" "Job" "batch/v1") $kind | default "apps/v1" }}
kind: {{ $kind }}
metadata:
  name: {{ base $object }}
  # If Helm is interrupted, the hook stays, and the next upgrade has to find it.
  labels:
    {{- include "gossamer.release" $ | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook }}
    # The jobs of a scale-down have the weights 0 and 1. What follows does not happen if one of them fails.
    helm.sh/hook-weight: {{ has $kind (list "Job" "Deployment") | ternary "-1" "2" | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- $pod := include "gossamer.idlePod" (dict "root" $ "name" (eq $kind "Deployment" | ternary (base $object) "removed")) | fromYaml }}
  {{- if eq $kind "Service" }}
  clusterIP: None
  {{- else if eq $kind "Job" }}
  completions: 0
  {{- $_ := set $pod.template.spec "restartPolicy" "Never" }}
  template: {{ toJson $pod.template }}
  {{- else }}
  replicas: 0
  {{- if eq $kind "StatefulSet" }}
  serviceName: {{ $.Release.Name }}-nodes
  {{- end }}
  {{- toYaml $pod | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}
