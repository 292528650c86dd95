apiVersion: v2
name: paxoskv-operator
description: Runs PaxosKV clusters, linearizable key-value stores for Redis clients
type: application
version: 0.7.0
appVersion: 0.7.0
# The PaxosCluster CRD uses isCIDR(), which requires Kubernetes 1.31.
kubeVersion: '>=1.31.0-0'
keywords:
  - database
  - key-value
  - redis
  - paxos
  - consensus
  - operator
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: 'true'
  artifacthub.io/operatorCapabilities: Seamless Upgrades
  artifacthub.io/prerelease: 'true'
  artifacthub.io/images: |
    - name: operator
      image: paxoskv/operator:0.7.0
    - name: node
      image: paxoskv/node:0.7.0
  artifacthub.io/crds: |
    - kind: PaxosCluster
      version: v1alpha1
      name: paxosclusters.paxoskv.dev
      displayName: PaxosCluster
      description: A linearizable, durable, replicated key-value store for Redis clients
  artifacthub.io/crdsExamples: |
    - apiVersion: paxoskv.dev/v1alpha1
      kind: PaxosCluster
      metadata:
        name: example
      spec:
        replicas: 3
        storage:
          size: 10Gi
  artifacthub.io/changes: |
    - kind: added
      description: The operator, its resource PaxosCluster, and this chart
