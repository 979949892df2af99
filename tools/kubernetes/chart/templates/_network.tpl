{{- /* What the release's NetworkPolicy restricts: "all" ports, the "bus", or nothing. */}}
{{- define "gossamer.networkPolicy" -}}
{{- $enabled := toString .Values.networkPolicy.enabled }}
{{- if eq $enabled "true" }}all
{{- else if and (ne $enabled "false") (not .Values.join) }}
{{- /* Policies add up: beside another one, ours would open the ports which that one closes. */}}
{{- if not (include "gossamer.otherPolicy" .) }}bus{{ end }}
{{- end }}
{{- end }}

{{- /* The name of another NetworkPolicy that restricts ingress to the servers, if there is one. */}}
{{- define "gossamer.otherPolicy" -}}
{{- $found := "" }}
{{- $labels := include "gossamer.podLabels" (dict "root" . "own" (dict "app.kubernetes.io/component" "server" "gossamer/shard" "0"))
  | fromYaml }}
{{- range (lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace "").items }}
{{- $ours := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name }}
{{- /* One of the release's name would keep Helm from installing ours. */}}
{{- if and (not $ours) (eq .metadata.name $.Release.Name) }}{{ $found = .metadata.name }}{{ end }}
{{- $selects := and (ne .metadata.name $.Release.Name) (has "Ingress" .spec.policyTypes) }}
{{- $selector := .spec.podSelector | default dict }}
{{- range $key, $value := $selector.matchLabels }}
{{- $selects = and $selects (hasKey $labels $key) (eq (get $labels $key) $value) }}
{{- end }}
{{- range $selector.matchExpressions }}
{{- $present := and (hasKey $labels .key) (or (not .values) (has (get $labels .key) .values)) }}
{{- $selects = and $selects (eq $present (has .operator (list "In" "Exists"))) }}
{{- end }}
{{- if $selects }}{{ $found = .metadata.name }}{{ end }}
{{- end }}
{{- $found }}
{{- end }}

{{- /* The address families of a Service. Without them, Kubernetes uses the cluster's primary family. */}}
{{- define "gossamer.ipFamilies" -}}
{{- with .Values.ipFamilies }}
  ipFamilyPolicy: {{ eq (len .) 1 | ternary "SingleStack" "RequireDualStack" }}
  ipFamilies: {{ toJson . }}
{{- end }}
{{- end }}
