{{- /* `helm test`: runs a client in a pod. If networkPolicy.clients is set, it must allow this pod. */}}
{{- if include "paxoskv-cluster.enabled" . }}
{{- $imageFields := include "paxoskv-cluster.imageFields" . | fromJson }}
{{- $auth := include "paxoskv-cluster.authSecretName" . }}
{{- $tls := include "paxoskv-cluster.tlsSecretName" . }}
{{- /* The test takes the route of applications, except that a gateway would wait for a standby's promotion. */}}
{{- $usesGateway := and (include "paxoskv-cluster.isBound" .) (not .Values.standby) }}
{{- $placement := .Values.scheduling }}
{{- if and $usesGateway (or (.Values.gateway | default dict).nodeSelector (.Values.gateway | default dict).tolerations) }}
{{- $placement = .Values.gateway }}
{{- end }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "paxoskv-cluster.name" . }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "paxoskv-cluster.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with $imageFields.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if eq (toString ((.Values.podTemplate).spec).hostUsers) "false" }}
  hostUsers: false
  {{- end }}
  nodeSelector:
    {{- mergeOverwrite (dict "kubernetes.io/os" "linux") ($placement.nodeSelector | default dict) | toYaml | nindent 4 }}
  {{- with $placement.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: {{ $imageFields.image }}
      imagePullPolicy: {{ .Values.imagePullPolicy }}
      command:
        - node
        - --input-type=module
        - --eval
        - |
          {{- .Files.Get "files/client.mjs" | nindent 10 }}
      env:
        - name: HOST
          value: {{ include "paxoskv-cluster.name" . }}{{ if $usesGateway }}-gateway{{ else if .Values.shards }}-leader{{ end }}.{{ .Release.Namespace }}.svc
        {{- if and .Values.shards (not $usesGateway) }}
        - name: SHARDED
          value: 'true'
        {{- end }}
        {{- if $auth }}
        - name: PASSWORD
          valueFrom:
            secretKeyRef:
              name: {{ $auth }}
              key: {{ .Values.auth.secretKey | default "password" | quote }}
        {{- end }}
        {{- if $tls }}
        - name: CERTIFICATES
          value: /certificates
        {{- end }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      {{- if $tls }}
      volumeMounts:
        - name: certificates
          mountPath: /certificates
          readOnly: true
      {{- end }}
  {{- if $tls }}
  volumes:
    - name: certificates
      secret:
        secretName: {{ $tls }}
        defaultMode: 0444
  {{- end }}
{{- end }}
