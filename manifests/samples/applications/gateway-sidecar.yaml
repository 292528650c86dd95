# An application with a gateway of its own, for the PaxosCluster demo in the same namespace.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  selector:
    matchLabels: { app: orders }
  template:
    metadata:
      labels: { app: orders }
    spec:
      initContainers:
        - name: gateway
          # This makes it a sidecar, which starts before the application and stops after it.
          restartPolicy: Always
          image: paxoskv/node:0.7.0
          command: [paxoskv-gateway]
          # Only the probes and metrics are reachable from outside the pod.
          args: ['--endpoints=demo-peers:6379,demo:6379', '--listen-host=127.0.0.1', '--admin-host=::']
          ports:
            - { name: gateway-admin, containerPort: 9379 }
          # The application starts when the gateway has reached the cluster.
          startupProbe:
            httpGet: { path: /readyz, port: 9379 }
            periodSeconds: 1
            failureThreshold: 600
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 256Mi }
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
      containers:
        - name: orders
          image: registry.example.com/orders:1.0
          env:
            - name: REDIS_PASSWORD
              valueFrom: { secretKeyRef: { name: demo-service-binding, key: password } }
            - name: REDIS_URL
              value: redis://default:$(REDIS_PASSWORD)@127.0.0.1:6379
