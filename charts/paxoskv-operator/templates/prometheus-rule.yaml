{{- with .Values.prometheusRule }}
{{- if .enabled }}
{{- $namespace := default $.Release.Namespace .namespace }}
{{- /* The rules are a plain file, because Prometheus uses the same template delimiters as Helm. */}}
{{- $shipped := "https://paxoskv.dev/runbooks" }}
{{- $documented := ternary $shipped (printf "%s/runbooks" (trimSuffix "/" (default "" $.Values.documentation))) (empty $.Values.documentation) }}
{{- $runbooks := trimSuffix "/" (default $documented .runbookUrl) }}
{{- $rules := $.Files.Get "files/prometheus-rules.yaml" | replace $shipped $runbooks | fromYaml }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "paxoskv-operator.fullname" $ }}
  namespace: {{ $namespace }}
  labels:
    {{- include "paxoskv-operator.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with mergeOverwrite (deepCopy $.Values.commonAnnotations) .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  groups:
    {{- range $group := $rules.groups }}
    - name: {{ $group.name }}
      rules:
        {{- range $rule := $group.rules }}
        {{- if $rule.alert }}
        {{- $_ := set $rule "labels" (mergeOverwrite (deepCopy $.Values.prometheusRule.alertLabels) $rule.labels) }}
        {{- end }}
        - {{- toYaml $rule | nindent 10 }}
        {{- end }}
    {{- end }}
{{- end }}
{{- end }}
