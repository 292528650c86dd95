{{- /*
Renders `resources` as JSON. If the values name no memory, an existing cluster keeps what it has, even if that
was set by hand. With an unchanged limit, it keeps the request that charts before 0.7.0 gave it.
*/}}
{{- define "paxoskv-cluster.resources" -}}
{{- $resources := include "paxoskv-cluster.given" (.Values.resources | default dict) | fromJson }}
{{- $request := dig "requests" "memory" "" $resources }}
{{- $limit := dig "limits" "memory" "" $resources }}
{{- $live := include "paxoskv-cluster.live" . | fromJson }}
{{- $liveRequest := dig "spec" "resources" "requests" "memory" "" $live }}
{{- $liveLimit := dig "spec" "resources" "limits" "memory" "" $live }}
{{- if eq (toString $request) "" }}
{{- if not $limit }}
{{- with ternary $liveLimit "1Gi" (not (empty $live)) }}
{{- $resources = merge $resources (dict "limits" (dict "memory" .)) }}
{{- end }}
{{- with $liveRequest }}
{{- $resources = merge $resources (dict "requests" (dict "memory" .)) }}
{{- end }}
{{- else if and (eq (toJson $limit) (toJson $liveLimit)) (eq (toString $liveRequest) "256Mi") }}
{{- $resources = merge $resources (dict "requests" (dict "memory" "256Mi")) }}
{{- end }}
{{- end }}
{{- toJson $resources }}
{{- end }}
