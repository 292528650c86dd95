# One replica with few resources. If its disk is lost, so is the data. Deleting the cluster deletes its data.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: development
spec:
  replicas: 1
  storage:
    size: 256Mi
    retentionPolicy:
      whenDeleted: Delete
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      # Enough for 229Mi of data.
      memory: 512Mi
  auth:
    enabled: false
  podDisruptionBudget:
    enabled: false
  networkPolicy:
    enabled: false
