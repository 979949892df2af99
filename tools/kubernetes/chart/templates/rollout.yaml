{{- if eq .Values.rollout.order "replicasFirst" }}
{{- $sets := list }}
{{- $pods := list }}
{{- range $shard := until (int .Values.shards) }}
{{- $sets = append $sets (include "gossamer.statefulSet" (list $ $shard)) }}
{{- range $ordinal := until (int (add1 $.Values.replicas)) }}
{{- $pods = append $pods (printf "%s-%d" (last $sets) $ordinal) }}
{{- end }}
{{- end }}
# For the job that restarts the servers. It may see and end these pods, and no others.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-rollout
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-rollout
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: {{ toJson $sets }}}
  - {apiGroups: [""], resources: [pods], verbs: [get, delete], resourceNames: {{ toJson $pods }}}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }}}
  - {apiGroups: [""], resources: [configmaps], verbs: [get], resourceNames: [{{ .Release.Name }}-config]}
  {{- with include "gossamer.gate" . }}
  - {apiGroups: [apps], resources: [deployments/scale], verbs: [patch], resourceNames: [{{ . }}]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-rollout
  labels:
    {{- include "gossamer.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-rollout}
subjects: [{kind: ServiceAccount, name: {{ .Release.Name }}-rollout, namespace: {{ .Release.Namespace }}}]
{{- end }}
