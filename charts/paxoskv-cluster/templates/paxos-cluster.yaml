{{- if include "paxoskv-cluster.enabled" . }}
{{- $spec := omit .Values "enabled" "name" "nameSuffix" "useGlobalImageSettings" "useGlobalStorageClass" "labels" "annotations" "global" }}
{{- range $field, $value := include "paxoskv-cluster.imageFields" . | fromJson }}
{{- $_ := set $spec $field $value }}
{{- end }}
{{- $_ := set $spec "resources" (include "paxoskv-cluster.resources" . | fromJson) }}
{{- $_ := set $spec "replicas" (include "paxoskv-cluster.replicas" . | int) }}
{{- with include "paxoskv-cluster.storageClass" . }}
{{- $_ := set $spec "storage" (merge (dict "storageClassName" .) (omit $.Values.storage "storageClassName")) }}
{{- end }}
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: {{ include "paxoskv-cluster.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "paxoskv-cluster.labels" . | nindent 4 }}
  {{- with .Values.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
# All other values are fields of the spec.
spec:
  {{- include "paxoskv-cluster.given" $spec | fromJson | toYaml | nindent 2 }}
{{- end }}
