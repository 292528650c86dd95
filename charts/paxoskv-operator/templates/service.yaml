apiVersion: v1
kind: Service
metadata:
  {{- include "paxoskv-operator.metadata" (list . "") | nindent 2 }}
spec:
  type: ClusterIP
  selector:
    {{- include "paxoskv-operator.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: operator
  ports:
    - name: metrics
      port: {{ .Values.metrics.port }}
      targetPort: metrics
      protocol: TCP
      appProtocol: http
