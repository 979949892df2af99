{{- /* Labels that never change: what selects all pods of a release, jobs included. */}}
{{- define "gossamer.release" -}}
app.kubernetes.io/name: gossamer
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- /* What selects its servers. */}}
{{- define "gossamer.servers" -}}
{{ include "gossamer.release" . }}
app.kubernetes.io/component: server
{{- end }}

{{- define "gossamer.labels" -}}
{{ include "gossamer.release" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "gossamer.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "gossamer.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- /* The image with gossamer-reconcile. Beside the image of another server, it is the one that the pods have now. Releases up to 0.4.0
lack the program, so their tags stand for the chart's own version. */}}
{{- define "gossamer.toolImage" -}}
{{- $images := list (include "gossamer.image" .) }}
{{- $pod := lookup "apps/v1" "StatefulSet" .Release.Namespace (print .Release.Name "-0") | dig "spec" "template" "spec" dict }}
{{- range concat ($pod.initContainers | default list) ($pod.containers | default list) }}
{{- if has .name (list "agent" "server") }}
{{- $images = append $images .image }}
{{- end }}
{{- end }}
{{- $image := .Values.rollout.image }}
{{- range $images }}
{{- if not (regexMatch "^(valkey|redis)" (base .)) }}
{{- $image = $image | default . }}
{{- end }}
{{- end }}
{{- $image = required "the agents and jobs need gossamer-reconcile: set rollout.image to the image of gossamer-server" $image }}
{{- regexReplaceAll ":0[.][1-4][.]0(@.*)?$" $image (print ":" .Chart.AppVersion) }}
{{- end }}

{{- /* The addresses of the pods, with a line for each shard. */}}
{{- define "gossamer.members" -}}
{{- $domain := include "gossamer.domain" . }}
{{- $shards := list }}
{{- range $shard := until (int .Values.shards) }}
{{- $nodes := list }}
{{- range $ordinal := until (int (add1 $.Values.replicas)) }}
{{- $nodes = append $nodes (printf "%s-%d-%d.%s:%v" $.Release.Name $shard $ordinal $domain $.Values.port) }}
{{- end }}
{{- $shards = append $shards (join " " $nodes) }}
{{- end }}
{{- join "\n" $shards }}
{{- end }}

{{- /* A job is immutable, and tools that render without cluster access always have revision 1. */}}
{{- define "gossamer.formJob" -}}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}
{{- .Release.Name }}-form-{{ .Release.Revision }}
{{- else }}
{{- $inputs := list .Values .Chart.Version .Chart.AppVersion .Release.Name .Release.Revision }}
{{- trunc 49 .Release.Name }}-form-{{ toJson $inputs | sha256sum | trunc 8 }}
{{- end }}
{{- end }}

{{- /* "yes" if Helm can see that a job has formed the cluster. Each upgrade deletes the previous job, so an annotation remembers it. */}}
{{- define "gossamer.formed" -}}
{{- $formed := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-config") | dig "metadata" "annotations" "gossamer/formed" "no" }}
{{- range (lookup "batch/v1" "Job" .Release.Namespace "").items }}
{{- if and (hasPrefix (print $.Release.Name "-form-") .metadata.name) (dig "status" "succeeded" 0 .)
  (eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name) }}
{{- $formed = "yes" }}
{{- end }}
{{- end }}
{{- $formed }}
{{- end }}

{{- /* For how long clients may be led to a pod's old address. */}}
{{- define "gossamer.dnsCache" -}}
{{- if eq .Values.endpoint "ip" }}0{{ else if hasKey .Values "dnsCacheSeconds" }}{{ int .Values.dnsCacheSeconds }}{{ else }}30{{ end }}
{{- end }}

{{- /* The chart's own labels win, because selectors depend on them: (dict "root" $ "own" labels) */}}
{{- define "gossamer.podLabels" -}}
{{- merge .own (include "gossamer.labels" .root | fromYaml) (.root.Values.podLabels | default dict) | toYaml }}
{{- end }}

{{- /* The resources of a helper container: (list overrides cpu-request memory-request memory-limit) */}}
{{- define "gossamer.resources" -}}
{{- $usual := dict "requests" (dict "cpu" (index . 1) "memory" (index . 2)) "limits" (dict "memory" (index . 3)) }}
{{- mergeOverwrite $usual (first . | default dict) | toJson }}
{{- end }}

{{- define "gossamer.user" -}}
{{ include "gossamer.setting" (.Values.userId | default 999) }}
{{- end }}

{{- define "gossamer.secret" -}}
{{ .Values.auth.existingSecret | default .Release.Name }}
{{- end }}

{{- /* The variable with the exporter's password. A rollback may take the Secret from pods that still run, and must not keep their
containers from restarting: (dict "root" $ "name" variable) */}}
{{- define "gossamer.metricsPassword" -}}
- name: {{ .name }}
  valueFrom:
    secretKeyRef:
      name: {{ .root.Values.metrics.existingSecret | default (printf "%s-metrics" .root.Release.Name) | quote }}
      key: password
      optional: true
{{- end }}

{{- /* The annotation that keeps a rollback from deleting an object of the shard with this number; see removals.yaml. */}}
{{- define "gossamer.keep" -}}
{{- if ge (int .) (include "gossamer.leastShards" . | int) }}
  annotations:
    helm.sh/resource-policy: keep
{{- end }}
{{- end }}

{{- /* Every revision has so many shards, as values.schema.json demands. */}}
{{- define "gossamer.leastShards" -}}
3
{{- end }}

{{- define "gossamer.serviceAccount" -}}
{{ .Values.serviceAccount.name | default .Release.Name }}
{{- end }}

{{- /* A quantity such as 8Gi in bytes. */}}
{{- define "gossamer.bytes" -}}
{{- $units := dict "" 1 "k" 1000 "M" 1000000 "G" 1000000000 "T" 1000000000000
  "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $number := regexFind "^[0-9]+" . }}
{{- mul (int64 $number) (get $units (trimPrefix $number .)) }}
{{- end }}

{{- /* maxmemory in bytes: a share of the memory that the container may use. */}}
{{- define "gossamer.maxmemory" -}}
{{- div (mul (include "gossamer.bytes" .Values.memory) .Values.maxmemoryPercent) 100 }}
{{- end }}

{{- /* Kubernetes rejects a changed volumeClaimTemplate, but only after Helm has run the hooks and applied other objects. This
stops the upgrade before that: (dict "root" $ "shard" number) */}}
{{- define "gossamer.checkVolume" -}}
{{- $name := printf "%s-%d" .root.Release.Name .shard }}
{{- $wanted := .root.Values.persistence }}
{{- range lookup "apps/v1" "StatefulSet" .root.Release.Namespace $name | dig "spec" "volumeClaimTemplates" list }}
{{- $size := .spec.resources.requests.storage }}
{{- $class := .spec.storageClassName | default "" }}
{{- if or (ne (include "gossamer.bytes" $size) (include "gossamer.bytes" $wanted.size)) (ne $class ($wanted.storageClass | default "")) }}
{{- fail (printf "StatefulSet %s has persistence.size=%s and persistence.storageClass=%q, which an upgrade cannot change; %s"
  $name $size $class "see \"Expand volumes\" in tools/manual/server/kubernetes.md") }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The job would look for the old pods at the new port. */}}
{{- define "gossamer.checkPort" -}}
{{- range lookup "v1" "Service" .Release.Namespace .Release.Name | dig "spec" "ports" list }}
{{- if and (ne (int .port) (int $.Values.port)) (eq $.Values.rollout.order "replicasFirst") }}
{{- fail (printf "the release has port=%v; to change it, uninstall and install again, which keeps the data" .port) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* "yes" or "no". With --reuse-values, a release of an earlier chart has none of these values. */}}
{{- define "gossamer.sync" -}}
{{- (.Values.syncReplication | default dict).enabled | default false | ternary "yes" "no" }}
{{- end }}

{{- /* The directives of synchronous replication. Without it there are none, so that the image can be Valkey's. */}}
{{- define "gossamer.syncConfig" -}}
{{- range $directive, $_ := .Values.config }}
{{- if regexMatch "^(min-)?sync-" (lower $directive) }}
{{- fail (printf "config.%s is not supported; use the values under syncReplication" $directive) }}
{{- end }}
{{- end }}
{{- if eq (include "gossamer.sync" .) "yes" }}
{{- $sync := .Values.syncReplication }}
{{- if lt (int .Values.replicas) (max 1 ($sync.minReplicas | default 0)) }}
{{- fail "syncReplication needs replicas of at least 1, and at least syncReplication.minReplicas" }}
{{- end }}
{{- if .Values.join }}
{{- fail "syncReplication cannot be enabled while join is set; enable it after the old nodes have been retired" }}
{{- end }}
sync-replication yes
min-sync-replicas {{ $sync.minReplicas | default 0 | int }}
sync-replica-timeout {{ $sync.replicaTimeoutMilliseconds | default 1000 | int }}
sync-witnesses {{ $sync.witnesses | default 5 | int }}
sync-reads {{ $sync.reads | default "lease" }}
{{- end }}
{{- end }}

{{- /* A text or a whole number, which would be written as 1e+06 otherwise. */}}
{{- define "gossamer.setting" -}}
{{ kindIs "string" . | ternary . (int64 .) }}
{{- end }}

{{- /* What every container that talks to the servers has: variables, volumes and their places. */}}
{{- define "gossamer.environment" -}}
- {name: DNS_CACHE_S, value: {{ include "gossamer.dnsCache" . | quote }}}
- {name: LINGER_S, value: {{ int .Values.lingerSeconds | quote }}}
{{- if .Values.auth.enabled }}
- name: REDISCLI_AUTH
  valueFrom: {secretKeyRef: {name: {{ include "gossamer.secret" . }}, key: password}}
{{- end }}
{{- if .Values.tls.secret }}
- {name: TLS, value: /tls}
{{- end }}
{{- end }}

{{- define "gossamer.volumes" -}}
{{- with .Values.tls.secret }}
- name: tls
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- end }}

{{- define "gossamer.mounts" -}}
{{- if .Values.tls.secret }}
- {name: tls, mountPath: /tls}
{{- end }}
{{- end }}

{{- /* What a container needs to call the Kubernetes API. The volume belongs at /account. */}}
{{- define "gossamer.apiEnvironment" -}}
- {name: API, value: "https://kubernetes.default.svc"}
- {name: ACCOUNT, value: /account}
{{- end }}

{{- define "gossamer.apiVolume" -}}
- name: account
  projected: {sources: [{serviceAccountToken: {path: token}}, {configMap: {name: kube-root-ca.crt}}]}
{{- end }}

{{- define "gossamer.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{- define "gossamer.podSecurity" -}}
runAsNonRoot: true
{{- $user := include "gossamer.user" . }}
{{- if ne $user "assigned" }}
runAsUser: {{ $user }}
runAsGroup: {{ $user }}
fsGroup: {{ $user }}
{{- end }}
fsGroupChangePolicy: OnRootMismatch
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- /* The pod of a job: (dict "root" $ "command" (list ...) "environment" (dict ...) "rolls" false) */}}
{{- define "gossamer.jobPod" -}}
{{- /* It holds the table of every node. */}}
{{- $pods := mul .root.Values.shards (add1 .root.Values.replicas) }}
{{- $limit := printf "%dMi" (add 256 (div (mul $pods $pods) 1500)) -}}
metadata:
  labels:
    {{- include "gossamer.podLabels" (dict "root" .root "own" (dict "app.kubernetes.io/component" "job")) | nindent 4 }}
  {{- with .root.Values.rollout.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "gossamer.machines" .root | nindent 2 }}
  restartPolicy: Never
  serviceAccountName: {{ if .rolls }}{{ .root.Release.Name }}-rollout{{ else }}{{ include "gossamer.serviceAccount" .root }}{{ end }}
  automountServiceAccountToken: false
  securityContext:
    {{- include "gossamer.podSecurity" .root | nindent 4 }}
  {{- with .root.Values.image.pullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  volumes:
    {{- include "gossamer.volumes" .root | nindent 4 }}
    {{- if .rolls }}
    {{- include "gossamer.apiVolume" . | nindent 4 }}
    {{- end }}
  containers:
    - name: job
      image: {{ include "gossamer.toolImage" .root }}
      imagePullPolicy: {{ .root.Values.image.pullPolicy }}
      command:
        {{- toYaml .command | nindent 8 }}
      env:
        {{- include "gossamer.environment" .root | nindent 8 }}
        {{- if .rolls }}
        {{- include "gossamer.apiEnvironment" . | nindent 8 }}
        - {name: NAMESPACE, value: {{ quote .root.Release.Namespace }}}
        {{- end }}
        {{- range $name, $value := .environment }}
        - {name: {{ $name }}, value: {{ $value | quote }}}
        {{- end }}
      resources: {{ include "gossamer.resources" (list .root.Values.rollout.resources "100m" "64Mi" $limit) }}
      securityContext:
        {{- include "gossamer.containerSecurity" .root | nindent 8 }}
      volumeMounts:
        {{- include "gossamer.mounts" .root | nindent 8 }}
        {{- if .rolls }}
        - {name: account, mountPath: /account}
        {{- end }}
{{- end }}
