{{- /*
Renders `resources` as JSON. While the values leave the memory limit of an existing cluster as it is, the
cluster gets no default limit, and keeps the request that charts before 0.7.0 gave it.
*/}}
{{- define "paxoskv-cluster.resources" -}}
{{- $resources := include "paxoskv-cluster.given" (.Values.resources | default dict) | fromJson }}
{{- $request := dig "requests" "memory" "" $resources }}
{{- $limit := dig "limits" "memory" "" $resources }}
{{- $live := include "paxoskv-cluster.live" . | fromJson }}
{{- if eq (toString $request) "" }}
{{- if and $live (eq (toJson $limit) (toJson (dig "spec" "resources" "limits" "memory" "" $live))) }}
{{- if eq (toString (dig "spec" "resources" "requests" "memory" "" $live)) "256Mi" }}
{{- $resources = merge $resources (dict "requests" (dict "memory" "256Mi")) }}
{{- end }}
{{- else if not $limit }}
{{- $resources = merge $resources (dict "limits" (dict "memory" "1Gi")) }}
{{- end }}
{{- end }}
{{- toJson $resources }}
{{- end }}
