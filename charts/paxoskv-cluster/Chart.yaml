apiVersion: v2
name: paxoskv-cluster
description: A PaxosKV cluster, a linearizable key-value store for Redis clients. Requires the operator
type: application
version: 0.7.0
appVersion: 0.7.0
# The same requirement as in the operator's chart.
kubeVersion: '>=1.31.0-0'
keywords:
  - database
  - key-value
  - redis
  - paxos
  - consensus
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: 'true'
  artifacthub.io/images: |
    - name: node
      image: paxoskv/node:0.7.0
  artifacthub.io/changes: |
    - kind: added
      description: This chart
