{{- /* "true" or empty. After `helm upgrade --reuse-values` from an earlier chart, the value is absent. */}}
{{- define "paxoskv-cluster.enabled" -}}
{{- if ne (toString .Values.enabled) "false" }}true{{ end }}
{{- end }}

{{- /*
The name has at most 40 characters, because it is the prefix of pod and Service names. With a suffix, it has
at most 36, so that the cluster can be sharded. Changing these rules would replace existing clusters.
*/}}
{{- define "paxoskv-cluster.name" -}}
{{- $base := default .Release.Name .Values.name }}
{{- if .Values.nameSuffix }}
{{- $end := printf "-%s" .Values.nameSuffix }}
{{- if gt (len (print $base $end)) 36 }}
{{- $end = printf "-%s%s" (sha256sum $base | trunc 8) $end }}
{{- $base = trunc (sub 36 (len $end) | int) $base | trimSuffix "-" }}
{{- end }}
{{- print $base $end }}
{{- else }}
{{- $base | trunc 40 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{- define "paxoskv-cluster.selectorLabels" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "paxoskv-cluster.labels" -}}
{{- with .Values.labels }}
{{- toYaml . }}
{{ end -}}
{{ include "paxoskv-cluster.selectorLabels" . }}
app.kubernetes.io/part-of: paxoskv
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- /* Renders a map as JSON, omitting null values and any maps that are empty as a result. */}}
{{- define "paxoskv-cluster.given" -}}
{{- $given := dict }}
{{- range $name, $value := . }}
{{- if and (kindIs "map" $value) $value }}
{{- $inner := include "paxoskv-cluster.given" $value | fromJson }}
{{- if $inner }}
{{- $_ := set $given $name $inner }}
{{- end }}
{{- else if not (kindIs "invalid" $value) }}
{{- $_ := set $given $name $value }}
{{- end }}
{{- end }}
{{- toJson $given }}
{{- end }}

{{- /* The existing PaxosCluster as JSON. It is empty for a new one, and with `helm template`. */}}
{{- define "paxoskv-cluster.live" -}}
{{- if .Capabilities.APIVersions.Has "paxoskv.dev/v1alpha1" }}
{{- lookup "paxoskv.dev/v1alpha1" "PaxosCluster" .Release.Namespace (include "paxoskv-cluster.name" .) | toJson }}
{{- else }}
{{- toJson dict }}
{{- end }}
{{- end }}

{{- /*
If the values name no number, an existing cluster keeps its own. Any other number would undo `kubectl scale`,
or conflict with it in a server-side apply.
*/}}
{{- define "paxoskv-cluster.replicas" -}}
{{- .Values.replicas | default (include "paxoskv-cluster.live" . | fromJson | dig "spec" "replicas" 3) }}
{{- end }}

{{- /*
The name of the StorageClass, or empty for the default one. A global class applies only to a new cluster,
because another class would move the volumes of an existing one. With "-", Bitnami's charts ask for no class.
*/}}
{{- define "paxoskv-cluster.storageClass" -}}
{{- $global := ternary dict (default dict .Values.global) (eq (toString .Values.useGlobalStorageClass) "false") }}
{{- $class := $global.storageClass | default $global.defaultStorageClass }}
{{- $live := include "paxoskv-cluster.live" . | fromJson }}
{{- if .Values.storage.storageClassName }}
{{- .Values.storage.storageClassName }}
{{- else if and $class $live }}
{{- dig "spec" "storage" "storageClassName" "" $live }}
{{- else if and $class (ne (toString $class) "-") }}
{{- $class }}
{{- end }}
{{- end }}

{{- /* "true" if the Secrets of the cluster lead to its gateways, as the operator decides it, or else empty. */}}
{{- define "paxoskv-cluster.isBound" -}}
{{- $gateway := include "paxoskv-cluster.given" (.Values.gateway | default dict) | fromJson }}
{{- $tls := .Values.tls | default dict }}
{{- $status := include "paxoskv-cluster.live" . | fromJson | dig "status" dict }}
{{- $canStart := or $gateway (not (or $tls.secretName $tls.clientAuthoritySecretName)) }}
{{- $byDefault := or (dig "gateway" "bound" false $status) (and (not $status.clusterId) $canStart) }}
{{- if and (dig "enabled" true $gateway) (dig "bind" $byDefault $gateway) }}true{{ end }}
{{- end }}

{{- /* The name of the password Secret, or empty if authentication is disabled. */}}
{{- define "paxoskv-cluster.authSecretName" -}}
{{- if .Values.auth.enabled }}
{{- default (printf "%s-auth" (include "paxoskv-cluster.name" .)) .Values.auth.secretName }}
{{- end }}
{{- end }}

{{- /* The name of the TLS Secret, or empty if TLS is disabled. */}}
{{- define "paxoskv-cluster.tlsSecretName" -}}
{{- with .Values.tls }}
{{- default (printf "%s-%s" (include "paxoskv-cluster.name" $) (ternary "tls-server" "tls" (default false .managed))) .secretName }}
{{- end }}
{{- end }}
