{{- /* The specification of a job: (dict "root" $ "command" (list ...) "environment" (dict ...) "retries" 10 "rolls" false) */}}
{{- define "gossamer.job" -}}
backoffLimit: {{ .retries }}
# A job that is invalid or has been superseded must not be started again.
podFailurePolicy:
  rules: [{action: FailJob, onExitCodes: {containerName: job, operator: In, values: [2, 3]}}]
template:
  metadata:
    labels:
      {{- include "gossamer.podLabels" (dict "root" .root "own" (dict "app.kubernetes.io/component" "job")) | nindent 6 }}
    {{- with .root.Values.rollout.podAnnotations }}
    annotations:
      {{- toYaml . | nindent 6 }}
    {{- end }}
  spec:
    {{- include "gossamer.machines" .root | nindent 4 }}
    restartPolicy: Never
    serviceAccountName: {{ if .rolls }}{{ .root.Release.Name }}-rollout{{ else }}{{ include "gossamer.serviceAccount" .root | quote }}{{ end }}
    automountServiceAccountToken: false
    securityContext:
      {{- include "gossamer.podSecurity" .root | nindent 6 }}
    {{- with .root.Values.image.pullSecrets }}
    imagePullSecrets:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    volumes:
      {{- include "gossamer.volumes" .root | nindent 6 }}
      {{- if .rolls }}
      {{- include "gossamer.apiVolume" . | nindent 6 }}
      {{- else }}
      - name: release
        configMap: {name: {{ .root.Release.Name }}-config, items: [{key: job, path: job}], optional: true}
      {{- end }}
    containers:
      - name: job
        image: {{ include "gossamer.toolImage" .root }}
        imagePullPolicy: {{ .root.Values.image.pullPolicy }}
        command:
          {{- toYaml .command | nindent 10 }}
        env:
          {{- include "gossamer.environment" .root | nindent 10 }}
          {{- if .rolls }}
          {{- include "gossamer.apiEnvironment" . | nindent 10 }}
          - {name: NAMESPACE, value: {{ quote .root.Release.Namespace }}}
          - {name: CONFIG_MAP, value: {{ .root.Release.Name }}-config}
          {{- else }}
          - {name: RELEASE, value: /release}
          {{- end }}
          {{- range $name, $value := .environment }}
          - {name: {{ $name }}, value: {{ $value | quote }}}
          {{- end }}
        {{- /* It holds the table of every node. */}}
        {{- $pods := mul .root.Values.shards (add1 .root.Values.replicas) }}
        {{- $limit := printf "%dMi" (add 256 (div (mul $pods $pods) 1500)) }}
        resources: {{ include "gossamer.resources" (list .root.Values.rollout.resources "100m" "64Mi" $limit) }}
        securityContext:
          {{- include "gossamer.containerSecurity" .root | nindent 10 }}
        volumeMounts:
          {{- include "gossamer.mounts" .root | nindent 10 }}
          {{- if .rolls }}
          - {name: account, mountPath: /account}
          {{- else }}
          - {name: release, mountPath: /release}
          {{- end }}
{{- end }}

{{- /* The selector and the template of a pod that never runs: (dict "root" $ "name" name) */}}
{{- define "gossamer.idlePod" -}}
{{- $labels := dict "gossamer/idle" .name -}}
selector: {matchLabels: {{ toJson $labels }}}
template:
  metadata: {labels: {{ merge $labels (.root.Values.podLabels | default dict) | toJson }}}
  spec:
    schedulingGates: [{name: gossamer/never}]
    automountServiceAccountToken: false
    securityContext:
      {{- include "gossamer.podSecurity" .root | nindent 6 }}
    containers:
      - name: unused
        image: {{ include "gossamer.image" .root }}
        resources: {requests: {cpu: 1m, memory: 16Mi}, limits: {cpu: 1m, memory: 16Mi}}
        securityContext:
          {{- include "gossamer.containerSecurity" .root | nindent 10 }}
{{- end }}
