{{- /* Labels that never change: what selects all pods of a release, jobs included. */}}
{{- define "gossamer.release" -}}
app.kubernetes.io/name: gossamer
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- /* What selects its servers. */}}
{{- define "gossamer.servers" -}}
{{ include "gossamer.release" . }}
app.kubernetes.io/component: server
{{- end }}

{{- /* Flux appends `+REVISION` to the chart's version. That is no valid label, and on a pod it would cause a restart. */}}
{{- define "gossamer.labels" -}}
{{ include "gossamer.release" . }}
app.kubernetes.io/version: {{ include "gossamer.labelValue" .Chart.AppVersion }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ include "gossamer.labelValue" (print .Chart.Name "-" .Chart.Version) }}
{{- end }}

{{- define "gossamer.labelValue" -}}
{{ splitList "+" . | first | trunc 63 | trimAll "-_." | quote }}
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
  valueFrom: {secretKeyRef: {name: {{ include "gossamer.secret" . | quote }}, key: password}}
- {name: AUTH, value: /auth}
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
{{- if .Values.auth.enabled }}
# Unlike the variable, these files follow the Secret.
- name: auth
  secret:
    secretName: {{ include "gossamer.secret" . | quote }}
    items: [{key: password, path: password}, {key: previous-password, path: previous-password}]
    optional: true
    defaultMode: 0440
{{- end }}
{{- end }}

{{- define "gossamer.tlsMount" -}}
{{- if .Values.tls.secret }}
- {name: tls, mountPath: /tls}
{{- end }}
{{- end }}

{{- define "gossamer.mounts" -}}
{{- include "gossamer.tlsMount" . }}
{{- if .Values.auth.enabled }}
- {name: auth, mountPath: /auth}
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
