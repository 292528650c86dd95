# Three replicas in three zones, on separate nodes, with gateways, TLS, backups, your own password, a data quota
# and metrics. Only pods in the namespace shop can connect. They find the address, the password and the CA
# certificate in the Secret orders-service-binding.
#
#   kubectl create secret generic orders-password --from-literal=password="$(openssl rand -hex 32)"
#   kubectl create secret generic s3-keys --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: orders
spec:
  replicas: 3
  image: paxoskv/node:0.7.0
  storage:
    size: 50Gi
    storageClassName: fast
    # Deleting this resource deletes no data: a new one with the same name uses the volumes again.
    retentionPolicy:
      whenDeleted: Retain
      whenScaled: Delete
  resources:
    requests:
      cpu: '1'
    limits:
      # The replicas divide the memory limit among data, clients and scripts, and stay within it.
      # Do not set a CPU limit, because a throttled replica loses elections.
      memory: 4Gi
  engine:
    # Optional: a memory limit of 4Gi allows 2464Mi of data. docs/operate/memory.md gives the size of the volume.
    dataQuota: 2Gi
  scheduling:
    # The cluster survives the loss of one zone.
    topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
    tolerations:
      - key: dedicated
        operator: Equal
        value: databases
        effect: NoSchedule
    nodeSelector:
      node.example.com/pool: databases
  tls:
    managed: true
  backup:
    schedule: 30 2 * * *
    keepDays: 7
    destination:
      s3: { region: eu-west-1, bucket: backups, prefix: shop/orders, secretName: s3-keys }
  auth:
    secretName: orders-password
    # After you replace the password, applications have a day to restart with the new one.
    previousPasswordSeconds: 86400
  networkPolicy:
    clients:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: shop
  monitoring:
    monitor: ServiceMonitor
    labels:
      # The name of the Helm release of your kube-prometheus-stack, which ignores monitors without this label.
      release: prometheus
    interval: 30s
