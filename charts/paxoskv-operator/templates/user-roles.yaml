{{- /* Permissions for users: Kubernetes adds these rules to its ClusterRoles view, edit and admin. */}}
{{- if and .Values.rbac.create .Values.rbac.aggregateClusterRoles }}
{{- $root := . }}
{{- range $role := list "view" "edit" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "paxoskv-operator.fullname" $root }}-{{ $role }}
  labels:
    {{- include "paxoskv-operator.labels" $root | nindent 4 }}
    {{- if eq $role "view" }}
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
    servicebinding.io/controller: 'true'
    {{- end }}
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
  {{- with $root.Values.commonAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
rules:
  - apiGroups: [paxoskv.dev]
    {{- if eq $role "view" }}
    resources: [paxosclusters, paxosclusters/status, paxosclusters/scale]
    verbs: [get, list, watch]
    {{- else }}
    resources: [paxosclusters, paxosclusters/scale]
    verbs: [create, update, patch, delete, deletecollection]
    {{- end }}
{{- end }}
{{- end }}
