# Copies the Redis shop-redis-master into the PaxosCluster shop-kv, and replicates its writes.
# See "Moving within Kubernetes" in docs/start/migration.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: redis-import
spec:
  # After a failure, read the log. To resume the import, create the Job again.
  backoffLimit: 0
  template:
    metadata:
      labels: { app: redis-import }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: import
          image: paxoskv/node:0.7.0
          command: [paxosctl, import]
          args:
            - --from=redis://shop-redis-master:6379
            - --from-password-file=/secrets/redis/redis-password
            # paxosctl finds the other replicas through this one.
            - --endpoints=shop-kv-0.shop-kv-peers.$(NAMESPACE).svc
            - --password-file=/secrets/paxoskv/password
            - --cluster-secret-file=/secrets/cluster/secret
          env:
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
          resources:
            requests: { cpu: 100m, memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: redis, mountPath: /secrets/redis, readOnly: true }
            - { name: paxoskv, mountPath: /secrets/paxoskv, readOnly: true }
            - { name: cluster, mountPath: /secrets/cluster, readOnly: true }
      volumes:
        - { name: redis, secret: { secretName: shop-redis } }
        - { name: paxoskv, secret: { secretName: shop-kv-service-binding } }
        - { name: cluster, secret: { secretName: shop-kv-cluster-secret } }
---
# Admits the Job to the Redis, HTTP and admin ports. If the cluster has `networkPolicy.enabled: false`, remove
# this policy, because as the only one it would block all other connections to the replicas.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: redis-import
spec:
  podSelector:
    matchLabels: { paxoskv.dev/cluster: shop-kv, app.kubernetes.io/component: replica }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: redis-import }
      ports: [{ port: 6379 }, { port: 8379 }, { port: 9379 }]
