{{- /* `helm test`: checks /readyz of the operator through its Service. */}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "paxoskv-operator.fullname" . }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "paxoskv-operator.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  {{- /* The pod runs the image of the operator, whose pull secrets may be attached to this account. */}}
  serviceAccountName: {{ include "paxoskv-operator.serviceAccountName" . }}
  automountServiceAccountToken: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if eq (toString .Values.hostUsers) "false" }}
  hostUsers: false
  {{- end }}
  nodeSelector:
    {{- include "paxoskv-operator.nodeSelector" . | nindent 4 }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: test
      image: {{ include "paxoskv-operator.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        - node
        - --input-type=module
        - --eval
        - |
          const answer = await fetch('http://{{ include "paxoskv-operator.fullname" . }}:{{ .Values.metrics.port }}/readyz', {
            signal: AbortSignal.timeout(10_000),
          });
          console.log(answer.status, await answer.text());
          process.exitCode = answer.ok ? 0 : 1;
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
