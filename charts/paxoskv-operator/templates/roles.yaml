{{- if .Values.rbac.create }}
{{- $root := . }}
{{- /* Permissions for clusters: in all namespaces, or in each managed one. */}}
{{- if not .Values.watchNamespaces }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "paxoskv-operator.fullname" . }}
  {{- include "paxoskv-operator.marks" . | nindent 2 }}
rules:
  {{- include "paxoskv-operator.clusterRules" . | nindent 2 }}
  {{- if ne (toString .Values.rbac.replaceMembers) "false" }}
  {{- include "paxoskv-operator.replacementRules" . | nindent 2 }}
  {{- end }}
  {{- if ne (toString .Values.rbac.refuseWithoutGateway) "false" }}
  {{- include "paxoskv-operator.refusalNodeRules" . | nindent 2 }}
  {{- include "paxoskv-operator.refusalSliceRules" . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "paxoskv-operator.fullname" . }}
  {{- include "paxoskv-operator.marks" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "paxoskv-operator.fullname" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "paxoskv-operator.serviceAccountName" . }}
    namespace: {{ .Release.Namespace }}
{{- else if or .Values.rbac.replaceMembers .Values.rbac.refuseWithoutGateway }}
{{- /* Releases in different namespaces may have the same name. */}}
{{- $name := printf "%s-%s-replacement" (include "paxoskv-operator.fullname" .) .Release.Namespace }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  {{- include "paxoskv-operator.marks" . | nindent 2 }}
rules:
  {{- if .Values.rbac.replaceMembers }}
  {{- include "paxoskv-operator.replacementRules" . | nindent 2 }}
  {{- end }}
  {{- if .Values.rbac.refuseWithoutGateway }}
  {{- include "paxoskv-operator.refusalNodeRules" . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  {{- include "paxoskv-operator.marks" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "paxoskv-operator.serviceAccountName" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- range .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "paxoskv-operator.fullname" $root }}
  namespace: {{ . }}
  {{- include "paxoskv-operator.marks" $root | nindent 2 }}
rules:
  {{- include "paxoskv-operator.clusterRules" $root | nindent 2 }}
  {{- if $root.Values.rbac.refuseWithoutGateway }}
  {{- include "paxoskv-operator.refusalSliceRules" $root | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "paxoskv-operator.fullname" $root }}
  namespace: {{ . }}
  {{- include "paxoskv-operator.marks" $root | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "paxoskv-operator.fullname" $root }}
subjects:
  - kind: ServiceAccount
    name: {{ include "paxoskv-operator.serviceAccountName" $root }}
    namespace: {{ $root.Release.Namespace }}
{{- end }}
---
{{- /* The Lease is in the operator's namespace. */}}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "paxoskv-operator.metadata" (list . "-lease") | nindent 2 }}
rules:
  {{- include "paxoskv-operator.leaseRules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "paxoskv-operator.metadata" (list . "-lease") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "paxoskv-operator.fullname" . }}-lease
subjects:
  - kind: ServiceAccount
    name: {{ include "paxoskv-operator.serviceAccountName" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
