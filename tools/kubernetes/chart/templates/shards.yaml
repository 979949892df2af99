{{- /* The variables that a server and its agent share. */}}
{{- define "gossamer.podEnvironment" -}}
{{ include "gossamer.environment" . }}
- name: POD
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- {name: NODE, value: "$(POD).{{ include "gossamer.domain" . }}:{{ .Values.port }}"}
- {name: DATA, value: /data}
# In memory, so that the password does not reach the disk; a volume of its own would keep `kubectl drain` from the pod.
- {name: RUN, value: /dev/shm}
{{- end }}
{{- $probePort := eq (int .Values.port) 9122 | ternary 9123 9122 }}
{{- /* The rest of the grace period is for the last snapshot. */}}
{{- $handover := min (add (include "gossamer.dnsCache" .) 60) (div .Values.terminationGracePeriodSeconds 2) }}
{{- $failover := mul 3 .Values.nodeTimeoutSeconds }}
{{- $ownUser := eq (include "gossamer.user" .) "999" }}
{{- $users := .Values.auth.usersSecret }}
{{- $usersVersion := and $users (lookup "v1" "Secret" .Release.Namespace $users | dig "metadata" "resourceVersion" "") }}
{{- $tools := include "gossamer.toolImage" . }}
{{- range $shard := until (int .Values.shards) }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "gossamer.statefulSet" (list $ $shard) }}
  labels:
    {{- include "gossamer.labels" $ | nindent 4 }}
    gossamer/shard: {{ $shard | quote }}
  {{- include "gossamer.keep" $shard }}
spec:
  serviceName: {{ $.Release.Name }}-nodes
  replicas: {{ add1 $.Values.replicas }}
  podManagementPolicy: Parallel
  # Kubernetes goes by the numbers of the pods and knows nothing of their roles; the job does.
  updateStrategy: {type: {{ eq $.Values.rollout.order "ordinal" | ternary "RollingUpdate" "OnDelete" }}}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ $.Values.persistence.keep | ternary "Retain" "Delete" }}
    whenScaled: {{ $.Values.persistence.keep | ternary "Retain" "Delete" }}
  selector:
    matchLabels: &shard
      {{- include "gossamer.servers" $ | nindent 6 }}
      gossamer/shard: {{ $shard | quote }}
  template:
    metadata:
      labels:
        {{- $own := dict "app.kubernetes.io/component" "server" "gossamer/shard" (toString $shard) }}
        {{- include "gossamer.podLabels" (dict "root" $ "own" $own) | nindent 8 }}
      annotations:
        # Another configuration restarts the pods; other scripts do not.
        gossamer/config: {{ include "gossamer.config" $ | sha256sum | trunc 16 | quote }}
        {{- with $usersVersion }}
        gossamer/users: {{ quote . }}
        {{- end }}
        {{- with $.Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "gossamer.serviceAccount" $ | quote }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ $.Values.terminationGracePeriodSeconds }}
      {{- with $.Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- include "gossamer.placement" (dict "root" $ "shard" $shard) | nindent 6 }}
      securityContext:
        {{- include "gossamer.podSecurity" $ | nindent 8 }}
        {{- with $.Values.sysctls }}
        sysctls:
          {{- range $name, $value := . }}
          - {name: {{ $name }}, value: {{ include "gossamer.setting" $value | quote }}}
          {{- end }}
        {{- end }}
      volumes:
        {{- include "gossamer.volumes" $ | nindent 8 }}
        {{- if $users }}
        - name: users
          secret: {secretName: {{ quote $users }}, defaultMode: 0440}
        {{- end }}
        {{- if $.Values.placement.readNodeZone }}
        {{- include "gossamer.apiVolume" $ | nindent 8 }}
        {{- end }}
        - name: config
          configMap: {name: {{ $.Release.Name }}-config}
        - name: scripts
          configMap: {name: {{ include "gossamer.scripts" $ }}, defaultMode: 0555}
      initContainers:
        # A sidecar, which starts before the server and ends after it.
        - name: agent
          restartPolicy: Always
          image: {{ $tools }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          command: [gossamer-reconcile, agent]
          env:
            {{- include "gossamer.podEnvironment" $ | nindent 12 }}
            - {name: FAILOVER_S, value: {{ quote $failover }}}
            - {name: MEMBERS, value: /config/members}
            - {name: PROBE_PORT, value: {{ quote $probePort }}}
            - {name: HANDOVER_S, value: {{ quote $handover }}}
          resources: {{ include "gossamer.resources" (list $.Values.agentResources "10m" "16Mi" "256Mi") }}
          securityContext:
            {{- include "gossamer.containerSecurity" $ | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /config}
            {{- include "gossamer.mounts" $ | nindent 12 }}
      containers:
        - name: server
          image: {{ include "gossamer.image" $ }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          command: [/scripts/start.sh]
          env:
            {{- include "gossamer.podEnvironment" $ | nindent 12 }}
            - {name: FAILOVER_S, value: {{ quote $failover }}}
            {{- if $users }}
            - {name: USERS, value: /users/users.acl}
            {{- end }}
            {{- if $.Values.metrics.enabled }}
            {{- include "gossamer.metricsPassword" (dict "root" $ "name" "METRICS_PASSWORD") | nindent 12 }}
            {{- end }}
            # Kubernetes 1.35 and later copy this label from the Node. Without it, the variable is empty.
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- if $.Values.placement.readNodeZone }}
            - name: MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- include "gossamer.apiEnvironment" $ | nindent 12 }}
            {{- end }}
            - name: ANNOUNCE
              {{- if eq $.Values.endpoint "ip" }}
              value: $(POD).{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
              {{- else }}
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
              {{- end }}
            - {name: CONFIG, value: /config/server.conf}
          ports:
            - {name: client, containerPort: {{ $.Values.port }}}
            - {name: bus, containerPort: {{ add $.Values.port 10000 }}}
          # The agent asks the server. A broken agent must not end it, so the agent reports only a failure.
          livenessProbe:
            exec: {command: [test, "!", -e, /dev/shm/agent/unresponsive]}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 4
            # A server that hangs can neither hand over nor save.
            terminationGracePeriodSeconds: 10
          readinessProbe:
            httpGet: {port: {{ $probePort }}}
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 2
          lifecycle:
            preStop: {exec: {command: [/scripts/ask.sh, stopping, {{ add $handover $.Values.lingerSeconds 5 | quote }}]}}
          resources:
            requests: {cpu: {{ $.Values.cpu }}, memory: {{ $.Values.memory }}}
            limits: {memory: {{ $.Values.memory }}{{ with $.Values.cpuLimit }}, cpu: {{ . }}{{ end }}}
          securityContext:
            {{- include "gossamer.containerSecurity" $ | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- include "gossamer.mounts" $ | nindent 12 }}
            {{- if $users }}
            - {name: users, mountPath: /users}
            {{- end }}
            {{- if $.Values.placement.readNodeZone }}
            - {name: account, mountPath: /account}
            {{- end }}
            - {name: config, mountPath: /config}
            - {name: scripts, mountPath: /scripts}
        {{- if $.Values.metrics.enabled }}
        - name: exporter
          image: {{ $.Values.metrics.image }}
          env:
            - {name: REDIS_ADDR, value: "{{ empty $.Values.tls.secret | ternary "redis" "rediss" }}://localhost:{{ $.Values.port }}"}
            # start.sh defines this user, who may not use CONFIG.
            - {name: REDIS_USER, value: gossamer-metrics}
            {{- include "gossamer.metricsPassword" (dict "root" $ "name" "REDIS_PASSWORD") | nindent 12 }}
            - {name: REDIS_EXPORTER_CONFIG_COMMAND, value: "-"}
            # /scrape would send the password to any host that its caller names. Versions before 1.83 ignore this.
            - {name: REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT, value: "true"}
          {{- if $.Values.tls.secret }}
            - {name: REDIS_EXPORTER_TLS_CLIENT_CERT_FILE, value: /tls/tls.crt}
            - {name: REDIS_EXPORTER_TLS_CLIENT_KEY_FILE, value: /tls/tls.key}
            # The server is in the same pod, and its certificate does not name localhost.
            - {name: REDIS_EXPORTER_SKIP_TLS_VERIFICATION, value: "true"}
          {{- end }}
          volumeMounts:
            {{- include "gossamer.tlsMount" $ | nindent 12 }}
            {{- if not $ownUser }}
            # It has the server's user, so this hides the configuration with the password.
            - {name: scripts, mountPath: /dev/shm}
            {{- end }}
          ports: [{name: metrics, containerPort: 9121}]
          resources: {{ include "gossamer.resources" (list $.Values.metrics.resources "20m" "32Mi" "128Mi") }}
          securityContext:
            {{- if $ownUser }}
            # The containers share /dev/shm, where the server's user keeps the configuration with the password of `default`.
            runAsUser: 998
            {{- end }}
            {{- include "gossamer.containerSecurity" $ | nindent 12 }}
        {{- end }}
  # Also without dumps: a node without its nodes.conf would be a stranger to its cluster.
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: *shard
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ $.Values.persistence.size }}}}
{{- end }}
