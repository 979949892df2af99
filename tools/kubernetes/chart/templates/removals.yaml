{{- /*
A rollback runs only the hooks of its target revision, which may know nothing of a shard that was added later. So the objects of
such shards carry Helm's resource policy `keep`, and a rollback leaves them running.

Helm then never deletes them by itself. But it deletes whatever has the name of a hook before it creates the hook, and the hook
afterwards. These empty hooks remove the objects that way, and need no rights in the cluster: at an uninstall, and in an upgrade
once the job `retire` has moved their slots away.

Only a Helm that talks to the cluster gets them, since other tools would apply them in place of the real objects.
*/}}
{{- $sets := lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}
{{- if $sets }}
{{- $hooks := dict }}
{{- $least := include "gossamer.leastShards" . | int }}
{{- $services := (lookup "v1" "Service" .Release.Namespace "").items }}
{{- range $kind, $objects := dict "StatefulSet" $sets.items "Service" $services }}
{{- range $objects }}
{{- $numbers := trimPrefix (printf "%s-" $.Release.Name) .metadata.name }}
{{- if and (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name)
  (eq (dig "metadata" "annotations" "helm.sh/resource-policy" "" .) "keep")
  (regexMatch "^[0-9]+(-[0-9]+)?$" $numbers) (ge (splitList "-" $numbers | first | int) $least) }}
{{- $_ := set $hooks (printf "%s/%s" $kind .metadata.name) "pre-upgrade" }}
{{- end }}
{{- end }}
{{- end }}
{{- /* What this revision has stays until the uninstall. */}}
{{- range $shard := untilStep $least (int .Values.shards) 1 }}
{{- $_ := set $hooks (printf "StatefulSet/%s-%d" $.Release.Name $shard) "pre-delete" }}
{{- if eq $.Values.endpoint "ip" }}
{{- range $ordinal := until (int (add1 $.Values.replicas)) }}
{{- $_ := set $hooks (printf "Service/%s-%d-%d" $.Release.Name $shard $ordinal) "pre-delete" }}
{{- end }}
{{- end }}
{{- end }}
{{- range $object, $hook := $hooks }}
---
apiVersion: {{ eq (dir $object) "Service" | ternary "v1" "apps/v1" }}
kind: {{ dir $object }}
metadata:
  name: {{ base $object }}
  annotations:
    helm.sh/hook: {{ $hook }}
    # After the job `retire`, and not at all if that fails.
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- if eq (dir $object) "Service" }}
  clusterIP: None
  {{- else }}
  replicas: 0
  serviceName: {{ $.Release.Name }}-nodes
  selector: {matchLabels: {gossamer/removed: "true"}}
  template:
    metadata: {labels: {gossamer/removed: "true"}}
    spec:
      securityContext:
        {{- include "gossamer.podSecurity" $ | nindent 8 }}
      containers:
        - name: unused
          image: {{ include "gossamer.image" $ }}
          securityContext:
            {{- include "gossamer.containerSecurity" $ | nindent 12 }}
  {{- end }}
{{- end }}
{{- end }}
