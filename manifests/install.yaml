# Made by `npm run manifests` from charts/paxoskv-operator.
#
#   kubectl apply --server-side --filename manifests/install.yaml
#
# sha256 of the chart's files: 075831bef9a07dc3fe4592b1aa25431840421d06dd2e004e924dffe53334fe8d
---
apiVersion: v1
kind: Namespace
metadata:
  name: paxoskv-system
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/part-of: paxoskv
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: paxoskv-operator
  namespace: paxoskv-system
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: paxoskv-operator
      app.kubernetes.io/instance: paxoskv-operator
      app.kubernetes.io/component: operator
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: 8081
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: paxoskv-operator
              app.kubernetes.io/instance: paxoskv-operator
              app.kubernetes.io/component: test
        - namespaceSelector: {}
          podSelector:
            matchExpressions:
              - key: app.kubernetes.io/name
                operator: In
                values:
                  - prometheus
                  - prometheus-agent
                  - vmagent
                  - alloy
                  - alloy-metrics
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: paxoskv-operator
  namespace: paxoskv-system
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: paxosclusters.paxoskv.dev
  labels:
    servicebinding.io/provisioned-service: 'true'
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,ServerSideApply=true
spec:
  group: paxoskv.dev
  scope: Namespaced
  names:
    kind: PaxosCluster
    listKind: PaxosClusterList
    plural: paxosclusters
    singular: paxoscluster
    shortNames:
      - pxc
    categories:
      - all
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.ready
          description: Ready and desired pods
        - name: Available
          type: string
          jsonPath: .status.conditions[?(@.type=="Available")].status
          description: Whether clients are served
        - name: Leader
          type: string
          jsonPath: .status.leader
          description: The leader
        - name: Reason
          type: string
          jsonPath: .status.reason
          description: Serving, or what affects clients and what causes it
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Quorum
          type: string
          jsonPath: .status.conditions[?(@.type=="QuorumAvailable")].status
          description: Whether a quorum answers
          priority: 1
        - name: Progressing
          type: string
          jsonPath: .status.conditions[?(@.type=="Progressing")].reason
          description: What the operator is doing
          priority: 1
        - name: Degraded
          type: string
          jsonPath: .status.conditions[?(@.type=="Degraded")].reason
          description: What needs your action
          priority: 1
        - name: Updated
          type: integer
          jsonPath: .status.updatedReplicas
          priority: 1
        - name: Image
          type: string
          jsonPath: .spec.image
          priority: 1
        - name: Cluster-Id
          type: string
          jsonPath: .status.clusterId
          priority: 1
        - name: Last-Backup
          type: date
          jsonPath: .status.backup.lastBackup.time
          priority: 1
        - name: Writable
          type: string
          jsonPath: .status.conditions[?(@.type=="Writable")].status
          description: Whether writes that add data are accepted
          priority: 1
        - name: Data
          type: string
          jsonPath: .status.usage.data
          description: The size of the data
          priority: 1
        - name: Quota
          type: string
          jsonPath: .status.dataQuota
          description: The data quota in effect
          priority: 1
        - name: Memory
          type: string
          jsonPath: .status.usage.memory
          description: Used and allowed memory of the fullest replica
          priority: 1
        - name: Disk
          type: string
          jsonPath: .status.usage.disk
          description: Used and total space of the fullest volume
          priority: 1
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      schema:
        openAPIV3Schema:
          description: 'A PaxosKV cluster: a linearizable key-value store for Redis clients.'
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: The desired cluster.
              type: object
              properties:
                replicas:
                  description: 'The number of replicas: 1, 3, 5 or 7. A cluster of 3 survives the loss of one, 5 of two, 7 of three. A change adds or removes one at a time.'
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 7
                  x-kubernetes-validations:
                    - rule: self % 2 == 1
                      message: 'must be 1, 3, 5 or 7: an even number survives no more losses than the odd number below it'
                  default: 3
                image:
                  description: The image of the replicas, with its version. A change restarts the pods one at a time, the leader last.
                  type: string
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-a-zA-Z0-9._/]|:[0-9]+[/])*[a-zA-Z0-9](:[a-zA-Z0-9_][-a-zA-Z0-9_.]{0,127}|@sha256:[a-f0-9]{64}|:[a-zA-Z0-9_][-a-zA-Z0-9_.]{0,127}@sha256:[a-f0-9]{64})$')
                      message: must be an image with a tag or a digest, such as paxoskv/node:0.3.0
                    - rule: '!self.endsWith('':latest'')'
                      message: 'must name a version, such as paxoskv/node:0.3.0: with "latest", pods of one cluster can run different releases'
                  default: paxoskv/node:0.3.0
                imagePullPolicy:
                  description: When nodes pull the image.
                  type: string
                  enum:
                    - Always
                    - IfNotPresent
                    - Never
                  default: IfNotPresent
                imagePullSecrets:
                  description: Secrets with credentials for image registries.
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    description: One Secret.
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        description: The name of a Secret in the same namespace.
                        type: string
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                storage:
                  description: The volume of each replica.
                  type: object
                  properties:
                    size:
                      description: The size of each volume. It can grow, but never shrink.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0
                          message: must be a quantity, such as 10Gi
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''256Mi'')) >= 0'
                          message: must be at least 256Mi, to hold the log and two snapshots
                      default: 10Gi
                    storageClassName:
                      description: The StorageClass of the volumes, by default the default class of Kubernetes. It can be corrected until the cluster is bootstrapped.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                    retentionPolicy:
                      description: What happens to volumes that are no longer in use.
                      type: object
                      properties:
                        whenDeleted:
                          description: 'When the PaxosCluster is deleted. Retain keeps the volumes and the generated Secrets: a new PaxosCluster of the same name continues with the same data, id and password.'
                          type: string
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                        whenScaled:
                          description: When `replicas` shrinks and a replica has left the cluster.
                          type: string
                          enum:
                            - Retain
                            - Delete
                          default: Delete
                      default:
                        whenDeleted: Retain
                        whenScaled: Delete
                  x-kubernetes-validations:
                    - rule: '!isQuantity(self.size) || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0'
                      message: 'must not shrink: set the old size or a larger one'
                      fieldPath: .size
                  default:
                    size: 10Gi
                    retentionPolicy:
                      whenDeleted: Retain
                      whenScaled: Delete
                resources:
                  description: 'Requests and limits of each replica, as in a container. Set a memory limit of at least 256Mi: from 1Gi on, 60 % of it is for data. Without one, a replica plans with all memory of its node.'
                  type: object
                  properties:
                    requests:
                      description: Reserved resources.
                      type: object
                      properties:
                        cpu:
                          description: CPUs, such as 2, 0.5 or 500m.
                          x-kubernetes-preserve-unknown-fields: true
                          pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9])?$
                          minimum: 0
                          maxLength: 32
                        memory:
                          description: Memory, such as 2Gi.
                          anyOf:
                            - type: integer
                            - type: string
                          x-kubernetes-int-or-string: true
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                              message: must be a quantity, such as 2, 500m or 1Gi
                            - rule: (oldSelf.hasValue() && oldSelf.value() == self) || !isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('0')) <= 0 || quantity(string(self)).compareTo(quantity('1M')) >= 0
                              message: 'must be 0 or at least 1M: a number counts bytes, and the suffix m thousandths of a byte. For megabytes, write M or Mi, as in 512Mi'
                              optionalOldSelf: true
                        ephemeral-storage:
                          description: Disk space on the node, such as 1Gi.
                          anyOf:
                            - type: integer
                            - type: string
                          x-kubernetes-int-or-string: true
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                              message: must be a quantity, such as 2, 500m or 1Gi
                            - rule: (oldSelf.hasValue() && oldSelf.value() == self) || !isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('0')) <= 0 || quantity(string(self)).compareTo(quantity('1M')) >= 0
                              message: 'must be 0 or at least 1M: a number counts bytes, and the suffix m thousandths of a byte. For megabytes, write M or Mi, as in 512Mi'
                              optionalOldSelf: true
                    limits:
                      description: Upper limits.
                      type: object
                      properties:
                        cpu:
                          description: CPUs, such as 2, 0.5 or 500m.
                          x-kubernetes-preserve-unknown-fields: true
                          pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9])?$
                          minimum: 0
                          maxLength: 32
                        memory:
                          description: Memory, such as 2Gi.
                          anyOf:
                            - type: integer
                            - type: string
                          x-kubernetes-int-or-string: true
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                              message: must be a quantity, such as 2, 500m or 1Gi
                            - rule: (oldSelf.hasValue() && oldSelf.value() == self) || !isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('0')) <= 0 || quantity(string(self)).compareTo(quantity('1M')) >= 0
                              message: 'must be 0 or at least 1M: a number counts bytes, and the suffix m thousandths of a byte. For megabytes, write M or Mi, as in 512Mi'
                              optionalOldSelf: true
                        ephemeral-storage:
                          description: Disk space on the node, such as 1Gi.
                          anyOf:
                            - type: integer
                            - type: string
                          x-kubernetes-int-or-string: true
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                              message: must be a quantity, such as 2, 500m or 1Gi
                            - rule: (oldSelf.hasValue() && oldSelf.value() == self) || !isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('0')) <= 0 || quantity(string(self)).compareTo(quantity('1M')) >= 0
                              message: 'must be 0 or at least 1M: a number counts bytes, and the suffix m thousandths of a byte. For megabytes, write M or Mi, as in 512Mi'
                              optionalOldSelf: true
                  x-kubernetes-validations:
                    - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.memory) || !has(self.limits.memory) || !isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory)) || quantity(string(self.requests.memory)).compareTo(quantity(string(self.limits.memory))) <= 0'
                      message: 'must not request more memory than its limit: lower the request or raise the limit'
                    - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.ephemeral__dash__storage) || !has(self.limits.ephemeral__dash__storage) || !isQuantity(string(self.requests.ephemeral__dash__storage)) || !isQuantity(string(self.limits.ephemeral__dash__storage)) || quantity(string(self.requests.ephemeral__dash__storage)).compareTo(quantity(string(self.limits.ephemeral__dash__storage))) <= 0'
                      message: 'must not request more ephemeral-storage than its limit: lower the request or raise the limit'
                    - rule: '!has(self.limits) || !has(self.limits.memory) || !isQuantity(string(self.limits.memory)) || quantity(string(self.limits.memory)).compareTo(quantity(''128Mi'')) >= 0'
                      message: 'must be at least 128Mi: with less, a replica cannot start'
                      fieldPath: .limits.memory
                  default:
                    requests:
                      cpu: 100m
                      memory: 256Mi
                scheduling:
                  description: On which nodes the pods run.
                  type: object
                  properties:
                    nodeSelector:
                      description: Labels that a node must have.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: The value to look for.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    affinity:
                      description: Affinity of the pods, as in a pod.
                      type: object
                      properties:
                        nodeAffinity:
                          description: Affinity to nodes.
                          type: object
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              description: Terms that must hold.
                              type: object
                              required:
                                - nodeSelectorTerms
                              properties:
                                nodeSelectorTerms:
                                  description: One of these must hold.
                                  type: array
                                  minItems: 1
                                  maxItems: 16
                                  x-kubernetes-list-type: atomic
                                  items:
                                    description: Conditions that must all hold.
                                    type: object
                                    properties:
                                      matchExpressions:
                                        description: Conditions on labels of the node.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: One condition.
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              description: The key of the label.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: How it is compared.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              description: What it is compared with.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 253
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn', 'Gt', 'Lt']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In, NotIn, Gt and Lt, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                            - rule: '!(self.operator in [''Gt'', ''Lt'']) || (has(self.values) && size(self.values) == 1)'
                                              message: must have exactly one value with Gt and Lt
                                              fieldPath: .values
                                      matchFields:
                                        description: Conditions on fields of the node, such as metadata.name.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: One condition.
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              description: The key of the label.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: How it is compared.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              description: What it is compared with.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 253
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn', 'Gt', 'Lt']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In, NotIn, Gt and Lt, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                            - rule: '!(self.operator in [''Gt'', ''Lt'']) || (has(self.values) && size(self.values) == 1)'
                                              message: must have exactly one value with Gt and Lt
                                              fieldPath: .values
                            preferredDuringSchedulingIgnoredDuringExecution:
                              description: Terms that the scheduler prefers.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              items:
                                description: A preferred term and its weight.
                                type: object
                                required:
                                  - weight
                                  - preference
                                properties:
                                  weight:
                                    description: How much it counts.
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                  preference:
                                    description: Conditions that must all hold.
                                    type: object
                                    properties:
                                      matchExpressions:
                                        description: Conditions on labels of the node.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: One condition.
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              description: The key of the label.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: How it is compared.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              description: What it is compared with.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 253
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn', 'Gt', 'Lt']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In, NotIn, Gt and Lt, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                            - rule: '!(self.operator in [''Gt'', ''Lt'']) || (has(self.values) && size(self.values) == 1)'
                                              message: must have exactly one value with Gt and Lt
                                              fieldPath: .values
                                      matchFields:
                                        description: Conditions on fields of the node, such as metadata.name.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: One condition.
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              description: The key of the label.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: How it is compared.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              description: What it is compared with.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 253
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn', 'Gt', 'Lt']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In, NotIn, Gt and Lt, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                            - rule: '!(self.operator in [''Gt'', ''Lt'']) || (has(self.values) && size(self.values) == 1)'
                                              message: must have exactly one value with Gt and Lt
                                              fieldPath: .values
                        podAffinity:
                          description: Affinity to pods.
                          type: object
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              description: Terms that must hold.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              items:
                                description: Pods, and the topology in which they count as near.
                                type: object
                                required:
                                  - topologyKey
                                properties:
                                  labelSelector:
                                    description: Selects objects by their labels. An empty selector matches all.
                                    type: object
                                    properties:
                                      matchLabels:
                                        description: Labels that must be there.
                                        type: object
                                        maxProperties: 32
                                        additionalProperties:
                                          description: The value to look for.
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                              message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                            message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      matchExpressions:
                                        description: Conditions that must all hold.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: One condition.
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              description: The key of the label.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: How it is compared.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              description: What it is compared with.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                    message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                  namespaceSelector:
                                    description: Selects objects by their labels. An empty selector matches all.
                                    type: object
                                    properties:
                                      matchLabels:
                                        description: Labels that must be there.
                                        type: object
                                        maxProperties: 32
                                        additionalProperties:
                                          description: The value to look for.
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                              message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                            message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      matchExpressions:
                                        description: Conditions that must all hold.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: One condition.
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              description: The key of the label.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: How it is compared.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              description: What it is compared with.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                    message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                  namespaces:
                                    description: 'Their namespaces; none: the same one.'
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A namespace.
                                      type: string
                                      maxLength: 253
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                  topologyKey:
                                    description: Nodes with the same value of this label form one domain, such as kubernetes.io/hostname.
                                    type: string
                                    maxLength: 317
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                        message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                  matchLabelKeys:
                                    description: Labels of the pod itself that those pods must share.
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                  mismatchLabelKeys:
                                    description: Labels of the pod itself that those pods must not share.
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                            preferredDuringSchedulingIgnoredDuringExecution:
                              description: Terms that the scheduler prefers.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              items:
                                description: A preferred term and its weight.
                                type: object
                                required:
                                  - weight
                                  - podAffinityTerm
                                properties:
                                  weight:
                                    description: How much it counts.
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                  podAffinityTerm:
                                    description: Pods, and the topology in which they count as near.
                                    type: object
                                    required:
                                      - topologyKey
                                    properties:
                                      labelSelector:
                                        description: Selects objects by their labels. An empty selector matches all.
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Labels that must be there.
                                            type: object
                                            maxProperties: 32
                                            additionalProperties:
                                              description: The value to look for.
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                  message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                            x-kubernetes-validations:
                                              - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                                message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                          matchExpressions:
                                            description: Conditions that must all hold.
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            items:
                                              description: One condition.
                                              type: object
                                              required:
                                                - key
                                                - operator
                                              properties:
                                                key:
                                                  description: The key of the label.
                                                  type: string
                                                  maxLength: 317
                                                  x-kubernetes-validations:
                                                    - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                      message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                                operator:
                                                  description: How it is compared.
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  description: What it is compared with.
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    description: A value.
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                        message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                              x-kubernetes-validations:
                                                - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                                  message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                                  fieldPath: .values
                                      namespaceSelector:
                                        description: Selects objects by their labels. An empty selector matches all.
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Labels that must be there.
                                            type: object
                                            maxProperties: 32
                                            additionalProperties:
                                              description: The value to look for.
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                  message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                            x-kubernetes-validations:
                                              - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                                message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                          matchExpressions:
                                            description: Conditions that must all hold.
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            items:
                                              description: One condition.
                                              type: object
                                              required:
                                                - key
                                                - operator
                                              properties:
                                                key:
                                                  description: The key of the label.
                                                  type: string
                                                  maxLength: 317
                                                  x-kubernetes-validations:
                                                    - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                      message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                                operator:
                                                  description: How it is compared.
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  description: What it is compared with.
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    description: A value.
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                        message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                              x-kubernetes-validations:
                                                - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                                  message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                                  fieldPath: .values
                                      namespaces:
                                        description: 'Their namespaces; none: the same one.'
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A namespace.
                                          type: string
                                          maxLength: 253
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                              message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                      topologyKey:
                                        description: Nodes with the same value of this label form one domain, such as kubernetes.io/hostname.
                                        type: string
                                        maxLength: 317
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                            message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      matchLabelKeys:
                                        description: Labels of the pod itself that those pods must share.
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A key.
                                          type: string
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                              message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      mismatchLabelKeys:
                                        description: Labels of the pod itself that those pods must not share.
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A key.
                                          type: string
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                              message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        podAntiAffinity:
                          description: Anti-affinity to pods.
                          type: object
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              description: Terms that must hold.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              items:
                                description: Pods, and the topology in which they count as near.
                                type: object
                                required:
                                  - topologyKey
                                properties:
                                  labelSelector:
                                    description: Selects objects by their labels. An empty selector matches all.
                                    type: object
                                    properties:
                                      matchLabels:
                                        description: Labels that must be there.
                                        type: object
                                        maxProperties: 32
                                        additionalProperties:
                                          description: The value to look for.
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                              message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                            message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      matchExpressions:
                                        description: Conditions that must all hold.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: One condition.
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              description: The key of the label.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: How it is compared.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              description: What it is compared with.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                    message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                  namespaceSelector:
                                    description: Selects objects by their labels. An empty selector matches all.
                                    type: object
                                    properties:
                                      matchLabels:
                                        description: Labels that must be there.
                                        type: object
                                        maxProperties: 32
                                        additionalProperties:
                                          description: The value to look for.
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                              message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                            message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      matchExpressions:
                                        description: Conditions that must all hold.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: One condition.
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              description: The key of the label.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: How it is compared.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              description: What it is compared with.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                    message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                  namespaces:
                                    description: 'Their namespaces; none: the same one.'
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A namespace.
                                      type: string
                                      maxLength: 253
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                  topologyKey:
                                    description: Nodes with the same value of this label form one domain, such as kubernetes.io/hostname.
                                    type: string
                                    maxLength: 317
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                        message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                  matchLabelKeys:
                                    description: Labels of the pod itself that those pods must share.
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                  mismatchLabelKeys:
                                    description: Labels of the pod itself that those pods must not share.
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                            preferredDuringSchedulingIgnoredDuringExecution:
                              description: Terms that the scheduler prefers.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              items:
                                description: A preferred term and its weight.
                                type: object
                                required:
                                  - weight
                                  - podAffinityTerm
                                properties:
                                  weight:
                                    description: How much it counts.
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                  podAffinityTerm:
                                    description: Pods, and the topology in which they count as near.
                                    type: object
                                    required:
                                      - topologyKey
                                    properties:
                                      labelSelector:
                                        description: Selects objects by their labels. An empty selector matches all.
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Labels that must be there.
                                            type: object
                                            maxProperties: 32
                                            additionalProperties:
                                              description: The value to look for.
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                  message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                            x-kubernetes-validations:
                                              - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                                message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                          matchExpressions:
                                            description: Conditions that must all hold.
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            items:
                                              description: One condition.
                                              type: object
                                              required:
                                                - key
                                                - operator
                                              properties:
                                                key:
                                                  description: The key of the label.
                                                  type: string
                                                  maxLength: 317
                                                  x-kubernetes-validations:
                                                    - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                      message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                                operator:
                                                  description: How it is compared.
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  description: What it is compared with.
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    description: A value.
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                        message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                              x-kubernetes-validations:
                                                - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                                  message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                                  fieldPath: .values
                                      namespaceSelector:
                                        description: Selects objects by their labels. An empty selector matches all.
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Labels that must be there.
                                            type: object
                                            maxProperties: 32
                                            additionalProperties:
                                              description: The value to look for.
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                  message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                            x-kubernetes-validations:
                                              - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                                message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                          matchExpressions:
                                            description: Conditions that must all hold.
                                            type: array
                                            maxItems: 16
                                            x-kubernetes-list-type: atomic
                                            items:
                                              description: One condition.
                                              type: object
                                              required:
                                                - key
                                                - operator
                                              properties:
                                                key:
                                                  description: The key of the label.
                                                  type: string
                                                  maxLength: 317
                                                  x-kubernetes-validations:
                                                    - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                      message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                                operator:
                                                  description: How it is compared.
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  description: What it is compared with.
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    description: A value.
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                        message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                              x-kubernetes-validations:
                                                - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                                  message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                                  fieldPath: .values
                                      namespaces:
                                        description: 'Their namespaces; none: the same one.'
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A namespace.
                                          type: string
                                          maxLength: 253
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                              message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                      topologyKey:
                                        description: Nodes with the same value of this label form one domain, such as kubernetes.io/hostname.
                                        type: string
                                        maxLength: 317
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                            message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      matchLabelKeys:
                                        description: Labels of the pod itself that those pods must share.
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A key.
                                          type: string
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                              message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      mismatchLabelKeys:
                                        description: Labels of the pod itself that those pods must not share.
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A key.
                                          type: string
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                              message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    tolerations:
                      description: Taints that the pods tolerate.
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        description: A taint that the pods tolerate.
                        type: object
                        properties:
                          key:
                            description: The key of the taint. Without it, all taints match.
                            type: string
                            maxLength: 317
                          operator:
                            description: How its value is compared.
                            type: string
                            enum:
                              - Equal
                              - Exists
                            default: Equal
                          value:
                            description: The value of the taint.
                            type: string
                            maxLength: 63
                          effect:
                            description: The effect of the taint. Without it, all effects match.
                            type: string
                            enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                          tolerationSeconds:
                            description: How many seconds the pods tolerate NoExecute.
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 2147483647
                        x-kubernetes-validations:
                          - rule: self.operator == 'Equal' || !has(self.value) || self.value == ''
                            message: must be absent with the operator Exists
                            fieldPath: .value
                          - rule: (has(self.key) && self.key != '') || self.operator == 'Exists'
                            message: must be Exists if there is no key
                            fieldPath: .operator
                          - rule: '!has(self.tolerationSeconds) || (has(self.effect) && self.effect == ''NoExecute'')'
                            message: must be absent unless the effect is NoExecute
                            fieldPath: .tolerationSeconds
                    topologySpreadConstraints:
                      description: How the pods are spread. Without a labelSelector, a constraint counts the pods of this cluster. By default, the pods spread over zones and nodes where possible; an empty list turns this off.
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: atomic
                      items:
                        description: A topology over which the pods are spread.
                        type: object
                        required:
                          - maxSkew
                          - topologyKey
                          - whenUnsatisfiable
                        properties:
                          maxSkew:
                            description: By how many pods two domains may differ.
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 7
                          topologyKey:
                            description: Nodes with the same value of this label form one domain, such as topology.kubernetes.io/zone.
                            type: string
                            maxLength: 317
                            x-kubernetes-validations:
                              - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                          whenUnsatisfiable:
                            description: What the scheduler does if no node satisfies the constraint.
                            type: string
                            enum:
                              - DoNotSchedule
                              - ScheduleAnyway
                          labelSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must be there.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to look for.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                              matchExpressions:
                                description: Conditions that must all hold.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One condition.
                                  type: object
                                  required:
                                    - key
                                    - operator
                                  properties:
                                    key:
                                      description: The key of the label.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: How it is compared.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: What it is compared with.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          minDomains:
                            description: The minimum number of domains.
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 64
                          nodeAffinityPolicy:
                            description: Whether nodes that the affinity excludes count.
                            type: string
                            enum:
                              - Honor
                              - Ignore
                          nodeTaintsPolicy:
                            description: Whether tainted nodes count.
                            type: string
                            enum:
                              - Honor
                              - Ignore
                        x-kubernetes-validations:
                          - rule: '!has(self.minDomains) || self.whenUnsatisfiable == ''DoNotSchedule'''
                            message: must be absent unless whenUnsatisfiable is DoNotSchedule
                            fieldPath: .minDomains
                    priorityClassName:
                      description: The PriorityClass of the pods.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                  default: {}
                updateStrategy:
                  description: How pods get a new image or other settings.
                  type: object
                  properties:
                    type:
                      description: LeaderLast restarts one pod at a time, the leader last, and keeps a quorum. OnDelete updates a pod when you delete it.
                      type: string
                      enum:
                        - LeaderLast
                        - OnDelete
                      default: LeaderLast
                  default:
                    type: LeaderLast
                paused:
                  description: Whether the operator stops changing the cluster. The replicas keep serving, and the status stays up to date.
                  type: boolean
                  default: false
                hibernated:
                  description: Whether all pods are stopped. Volumes, Secrets and Services stay, and the cluster wakes with all its data.
                  type: boolean
                podDisruptionBudget:
                  description: The PodDisruptionBudget, which keeps a quorum while nodes are drained.
                  type: object
                  properties:
                    enabled:
                      description: Whether the operator creates a PodDisruptionBudget.
                      type: boolean
                      default: true
                  default:
                    enabled: true
                service:
                  description: The Service for clients. It leads to all ready replicas; each of them accepts every request.
                  type: object
                  properties:
                    type:
                      description: The type of the Service.
                      type: string
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                      default: ClusterIP
                    labels:
                      description: Labels of the Service.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: The value of this label.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    annotations:
                      description: Annotations of the Service, for example for load balancers and DNS.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: Any text.
                        type: string
                        maxLength: 4096
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    nodePorts:
                      description: Ports on the nodes. By default, Kubernetes chooses them.
                      type: object
                      properties:
                        redis:
                          description: For Redis clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        http:
                          description: For HTTP clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        cluster:
                          description: For Redis Cluster clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                    externalTrafficPolicy:
                      description: Local keeps the addresses of clients.
                      type: string
                      enum:
                        - Cluster
                        - Local
                    loadBalancerClass:
                      description: Which controller provides the load balancer.
                      type: string
                      maxLength: 317
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    loadBalancerSourceRanges:
                      description: The clients that the load balancer admits.
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        description: A range of addresses.
                        type: string
                        maxLength: 43
                        x-kubernetes-validations:
                          - rule: isCIDR(self)
                            message: must be a range of addresses, such as 10.0.0.0/8 or fd00::/8
                    external:
                      description: Where clients outside of Kubernetes reach this Service, through a load balancer or NAT. Replicas announce it to Redis Cluster clients, so a change can restart the pods one at a time.
                      type: object
                      required:
                        - host
                      properties:
                        host:
                          description: A DNS name or an IP address. It enters the certificate that the operator or cert-manager issues.
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)$')
                              message: must be a DNS name in lower case or an IP address, without a port, such as kv.example.com
                        redisPort:
                          description: The port that leads to 6379. By default 6379, or nodePorts.redis with the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        clusterPort:
                          description: The port that leads to 5379. By default 5379, or nodePorts.cluster with the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                  x-kubernetes-validations:
                    - rule: '!has(self.nodePorts) || self.type in ["NodePort","LoadBalancer"]'
                      message: must be absent unless the type is NodePort or LoadBalancer
                      fieldPath: .nodePorts
                    - rule: '!has(self.externalTrafficPolicy) || self.type in ["NodePort","LoadBalancer"]'
                      message: must be absent unless the type is NodePort or LoadBalancer
                      fieldPath: .externalTrafficPolicy
                    - rule: '!has(self.loadBalancerClass) || self.type in ["LoadBalancer"]'
                      message: must be absent unless the type is LoadBalancer
                      fieldPath: .loadBalancerClass
                    - rule: '!has(self.loadBalancerSourceRanges) || self.type in ["LoadBalancer"]'
                      message: must be absent unless the type is LoadBalancer
                      fieldPath: .loadBalancerSourceRanges
                    - rule: self.type != 'NodePort' || !has(self.external) || (has(self.nodePorts) && has(self.nodePorts.redis) && has(self.nodePorts.cluster))
                      message: must have redis and cluster if a Service of the type NodePort has an external address
                      fieldPath: .nodePorts
                  default:
                    type: ClusterIP
                writeService:
                  description: Settings of the Service <name>-leader, which always exists. It leads to the leader, where writes are fastest.
                  type: object
                  properties:
                    type:
                      description: The type of the Service.
                      type: string
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                      default: ClusterIP
                    labels:
                      description: Labels of the Service.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: The value of this label.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    annotations:
                      description: Annotations of the Service, for example for load balancers and DNS.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: Any text.
                        type: string
                        maxLength: 4096
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    nodePorts:
                      description: Ports on the nodes. By default, Kubernetes chooses them.
                      type: object
                      properties:
                        redis:
                          description: For Redis clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        http:
                          description: For HTTP clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        cluster:
                          description: For Redis Cluster clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                    externalTrafficPolicy:
                      description: Local keeps the addresses of clients.
                      type: string
                      enum:
                        - Cluster
                        - Local
                    loadBalancerClass:
                      description: Which controller provides the load balancer.
                      type: string
                      maxLength: 317
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    loadBalancerSourceRanges:
                      description: The clients that the load balancer admits.
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        description: A range of addresses.
                        type: string
                        maxLength: 43
                        x-kubernetes-validations:
                          - rule: isCIDR(self)
                            message: must be a range of addresses, such as 10.0.0.0/8 or fd00::/8
                    external:
                      description: Where clients outside of Kubernetes reach this Service, through a load balancer or NAT. Replicas announce it to Redis Cluster clients, so a change can restart the pods one at a time.
                      type: object
                      required:
                        - host
                      properties:
                        host:
                          description: A DNS name or an IP address. It enters the certificate that the operator or cert-manager issues.
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)$')
                              message: must be a DNS name in lower case or an IP address, without a port, such as kv.example.com
                        redisPort:
                          description: The port that leads to 6379. By default 6379, or nodePorts.redis with the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        clusterPort:
                          description: The port that leads to 5379. By default 5379, or nodePorts.cluster with the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                  x-kubernetes-validations:
                    - rule: '!has(self.nodePorts) || self.type in ["NodePort","LoadBalancer"]'
                      message: must be absent unless the type is NodePort or LoadBalancer
                      fieldPath: .nodePorts
                    - rule: '!has(self.externalTrafficPolicy) || self.type in ["NodePort","LoadBalancer"]'
                      message: must be absent unless the type is NodePort or LoadBalancer
                      fieldPath: .externalTrafficPolicy
                    - rule: '!has(self.loadBalancerClass) || self.type in ["LoadBalancer"]'
                      message: must be absent unless the type is LoadBalancer
                      fieldPath: .loadBalancerClass
                    - rule: '!has(self.loadBalancerSourceRanges) || self.type in ["LoadBalancer"]'
                      message: must be absent unless the type is LoadBalancer
                      fieldPath: .loadBalancerSourceRanges
                    - rule: self.type != 'NodePort' || !has(self.external) || (has(self.nodePorts) && has(self.nodePorts.redis) && has(self.nodePorts.cluster))
                      message: must have redis and cluster if a Service of the type NodePort has an external address
                      fieldPath: .nodePorts
                readService:
                  description: Creates the Service <name>-read. It leads to the ready followers, whose reads are linearizable too, or to the leader if there is none.
                  type: object
                  properties:
                    type:
                      description: The type of the Service.
                      type: string
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                      default: ClusterIP
                    labels:
                      description: Labels of the Service.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: The value of this label.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    annotations:
                      description: Annotations of the Service, for example for load balancers and DNS.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: Any text.
                        type: string
                        maxLength: 4096
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    nodePorts:
                      description: Ports on the nodes. By default, Kubernetes chooses them.
                      type: object
                      properties:
                        redis:
                          description: For Redis clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        http:
                          description: For HTTP clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        cluster:
                          description: For Redis Cluster clients.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                    externalTrafficPolicy:
                      description: Local keeps the addresses of clients.
                      type: string
                      enum:
                        - Cluster
                        - Local
                    loadBalancerClass:
                      description: Which controller provides the load balancer.
                      type: string
                      maxLength: 317
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    loadBalancerSourceRanges:
                      description: The clients that the load balancer admits.
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        description: A range of addresses.
                        type: string
                        maxLength: 43
                        x-kubernetes-validations:
                          - rule: isCIDR(self)
                            message: must be a range of addresses, such as 10.0.0.0/8 or fd00::/8
                    external:
                      description: Where clients outside of Kubernetes reach this Service, through a load balancer or NAT. Replicas announce it to Redis Cluster clients, so a change can restart the pods one at a time.
                      type: object
                      required:
                        - host
                      properties:
                        host:
                          description: A DNS name or an IP address. It enters the certificate that the operator or cert-manager issues.
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)$')
                              message: must be a DNS name in lower case or an IP address, without a port, such as kv.example.com
                        redisPort:
                          description: The port that leads to 6379. By default 6379, or nodePorts.redis with the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        clusterPort:
                          description: The port that leads to 5379. By default 5379, or nodePorts.cluster with the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                  x-kubernetes-validations:
                    - rule: '!has(self.nodePorts) || self.type in ["NodePort","LoadBalancer"]'
                      message: must be absent unless the type is NodePort or LoadBalancer
                      fieldPath: .nodePorts
                    - rule: '!has(self.externalTrafficPolicy) || self.type in ["NodePort","LoadBalancer"]'
                      message: must be absent unless the type is NodePort or LoadBalancer
                      fieldPath: .externalTrafficPolicy
                    - rule: '!has(self.loadBalancerClass) || self.type in ["LoadBalancer"]'
                      message: must be absent unless the type is LoadBalancer
                      fieldPath: .loadBalancerClass
                    - rule: '!has(self.loadBalancerSourceRanges) || self.type in ["LoadBalancer"]'
                      message: must be absent unless the type is LoadBalancer
                      fieldPath: .loadBalancerSourceRanges
                    - rule: self.type != 'NodePort' || !has(self.external) || (has(self.nodePorts) && has(self.nodePorts.redis) && has(self.nodePorts.cluster))
                      message: must have redis and cluster if a Service of the type NodePort has an external address
                      fieldPath: .nodePorts
                sentinel:
                  description: Opens port 26379 on the Service for clients, for programs that are configured for Redis Sentinel. A change restarts the pods one at a time. It needs an image of release 0.3.0 or later.
                  type: object
                  properties:
                    masterName:
                      description: The name that clients ask for.
                      type: string
                      maxLength: 128
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[-A-Za-z0-9_.:]+$')
                          message: must consist of letters, digits, dots, colons, hyphens and underscores
                      default: mymaster
                    secretName:
                      description: A Secret in the same namespace with the key "password", which Sentinel clients must send. By default, the port needs no password. It shows no data.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                monitoring:
                  description: How the Prometheus operator finds the replicas' metrics.
                  type: object
                  properties:
                    monitor:
                      description: The object that the operator creates for Prometheus. If its kind does not exist, the cluster works without it, and the condition MonitoringReady is False.
                      type: string
                      enum:
                        - None
                        - ServiceMonitor
                        - PodMonitor
                      default: None
                    labels:
                      description: Labels of that object, by which Prometheus selects it.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: The value of this label.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    interval:
                      description: How often Prometheus reads the metrics.
                      type: string
                      maxLength: 8
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[1-9][0-9]{0,4}(s|m)$')
                          message: must be a time in seconds or minutes, such as 30s or 1m
                      default: 30s
                  default:
                    monitor: None
                    interval: 30s
                networkPolicy:
                  description: Which connections the replicas accept. The network must enforce NetworkPolicy.
                  type: object
                  properties:
                    enabled:
                      description: Whether the operator creates a NetworkPolicy. It opens the peer ports to replicas, and the admin port to the operator and monitors.
                      type: boolean
                      default: true
                    clients:
                      description: Which peers may reach the client ports, as in a NetworkPolicy. By default, all may. An empty list admits none.
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      items:
                        description: Pods by their labels, or addresses.
                        type: object
                        properties:
                          podSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must be there.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to look for.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                              matchExpressions:
                                description: Conditions that must all hold.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One condition.
                                  type: object
                                  required:
                                    - key
                                    - operator
                                  properties:
                                    key:
                                      description: The key of the label.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: How it is compared.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: What it is compared with.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          namespaceSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must be there.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to look for.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                              matchExpressions:
                                description: Conditions that must all hold.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One condition.
                                  type: object
                                  required:
                                    - key
                                    - operator
                                  properties:
                                    key:
                                      description: The key of the label.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: How it is compared.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: What it is compared with.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          ipBlock:
                            description: A range of addresses.
                            type: object
                            required:
                              - cidr
                            properties:
                              cidr:
                                description: The range.
                                type: string
                                maxLength: 43
                                x-kubernetes-validations:
                                  - rule: isCIDR(self)
                                    message: must be a range of addresses, such as 10.0.0.0/8 or fd00::/8
                              except:
                                description: Excluded ranges.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  description: A range.
                                  type: string
                                  maxLength: 43
                                  x-kubernetes-validations:
                                    - rule: isCIDR(self)
                                      message: must be a range of addresses, such as 10.0.0.0/8 or fd00::/8
                        x-kubernetes-validations:
                          - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                            message: must have either an ipBlock, or a podSelector, a namespaceSelector or both
                    monitors:
                      description: Which peers may read metrics from the admin port, besides the operator. By default, pods of any namespace whose label app.kubernetes.io/name is prometheus, prometheus-agent, vmagent, alloy or alloy-metrics.
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      items:
                        description: Pods by their labels, or addresses.
                        type: object
                        properties:
                          podSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must be there.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to look for.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                              matchExpressions:
                                description: Conditions that must all hold.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One condition.
                                  type: object
                                  required:
                                    - key
                                    - operator
                                  properties:
                                    key:
                                      description: The key of the label.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: How it is compared.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: What it is compared with.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          namespaceSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Labels that must be there.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to look for.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                              matchExpressions:
                                description: Conditions that must all hold.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  description: One condition.
                                  type: object
                                  required:
                                    - key
                                    - operator
                                  properties:
                                    key:
                                      description: The key of the label.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be the key of a label, with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: How it is compared.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: What it is compared with.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          ipBlock:
                            description: A range of addresses.
                            type: object
                            required:
                              - cidr
                            properties:
                              cidr:
                                description: The range.
                                type: string
                                maxLength: 43
                                x-kubernetes-validations:
                                  - rule: isCIDR(self)
                                    message: must be a range of addresses, such as 10.0.0.0/8 or fd00::/8
                              except:
                                description: Excluded ranges.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  description: A range.
                                  type: string
                                  maxLength: 43
                                  x-kubernetes-validations:
                                    - rule: isCIDR(self)
                                      message: must be a range of addresses, such as 10.0.0.0/8 or fd00::/8
                        x-kubernetes-validations:
                          - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                            message: must have either an ipBlock, or a podSelector, a namespaceSelector or both
                  default:
                    enabled: true
                auth:
                  description: The password of clients.
                  type: object
                  properties:
                    enabled:
                      description: Whether clients need a password.
                      type: boolean
                      default: true
                    secretName:
                      description: 'A Secret in the same namespace with the key "password": one password per line, at most two. By default, the operator creates <name>-auth with a random password.'
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                  x-kubernetes-validations:
                    - rule: self.enabled || !has(self.secretName)
                      message: 'must be absent while auth is not enabled: remove it, or set auth.enabled to true'
                      fieldPath: .secretName
                  default:
                    enabled: true
                users:
                  description: Users with their own passwords and permissions. A user that leaves this list is deleted, with its generated Secret.
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    description: One user.
                    type: object
                    required:
                      - name
                      - rules
                    properties:
                      name:
                        description: The name that clients give with AUTH.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                            message: must consist of lower-case letters, digits and dashes between them
                          - rule: self != 'default'
                            message: must not be default, which is the user of spec.auth
                      rules:
                        description: 'What the user may do, as in ACL SETUSER: for example "~orders:* +@all -@dangerous".'
                        type: string
                        maxLength: 4096
                        x-kubernetes-validations:
                          - rule: '!self.matches(r''(^|\s)([<>#!]|nopass)'')'
                            message: 'must say nothing about passwords: they are in the Secret of the user'
                      secretName:
                        description: 'A Secret in the same namespace with the key "password": one password per line. By default, the operator creates <name>-user-<user> with a random password.'
                        type: string
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                tls:
                  description: Makes all ports use TLS. To add it to an existing cluster or remove it, set allowPlaintext first.
                  type: object
                  properties:
                    managed:
                      description: Whether the operator issues and renews the certificate, with an authority of its own. Clients find ca.crt in the binding Secret.
                      type: boolean
                    secretName:
                      description: A Secret in the same namespace with tls.crt, tls.key and ca.crt. The certificate must name *.<name>-peers.<namespace>.svc and the Services, for servers and clients.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                    certManager:
                      description: cert-manager issues the certificate in the Secret <name>-tls.
                      type: object
                      required:
                        - issuerRef
                      properties:
                        issuerRef:
                          description: The issuer of the certificate. It must write ca.crt.
                          type: object
                          required:
                            - name
                          properties:
                            name:
                              description: Its name.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                            kind:
                              description: Its kind.
                              type: string
                              enum:
                                - Issuer
                                - ClusterIssuer
                              default: Issuer
                            group:
                              description: The group of its kind.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                  message: must be an API group such as cert-manager.io
                              default: cert-manager.io
                    allowPlaintext:
                      description: Whether all ports also accept connections without TLS, so that clients can move to it one by one. It needs release 0.3.0.
                      type: boolean
                    clientAuthoritySecretName:
                      description: A Secret with ca.crt. Clients must present a certificate from this authority. By default, they present none.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                  x-kubernetes-validations:
                    - rule: '[has(self.secretName), has(self.certManager), (has(self.managed) && self.managed)].exists_one(given, given)'
                      message: 'must have either secretName or certManager or managed: true'
                inheritedMetadata:
                  description: Labels and annotations for all objects of the cluster, including pods and volume claims. A change restarts the pods one at a time.
                  type: object
                  properties:
                    labels:
                      description: Labels of all objects.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: The value of this label.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    annotations:
                      description: Annotations of all objects.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: Any text.
                        type: string
                        maxLength: 4096
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                pod:
                  description: Additions to the pods. A change restarts them one at a time.
                  type: object
                  properties:
                    labels:
                      description: Additional labels.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: The value of this label.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    annotations:
                      description: Additional annotations.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: Any text.
                        type: string
                        maxLength: 4096
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    env:
                      description: Additional environment variables.
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      items:
                        description: One variable.
                        type: object
                        required:
                          - name
                          - value
                        properties:
                          name:
                            description: Its name.
                            type: string
                            maxLength: 128
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[A-Za-z_][A-Za-z0-9_]*$')
                                message: must have only letters, digits and "_", and not begin with a digit, such as NODE_OPTIONS
                              - rule: self != 'POD_NAME' && !self.startsWith('PAXOSCTL_')
                                message: 'must not be POD_NAME or begin with PAXOSCTL_, which the operator sets: choose another name'
                          value:
                            description: Its value.
                            type: string
                            maxLength: 4096
                  default: {}
                podTemplate:
                  description: Sidecars, volumes and any other part of the replicas' pods. A change restarts them one at a time.
                  type: object
                  properties:
                    metadata:
                      description: Metadata of the pods.
                      type: object
                      properties:
                        labels:
                          description: Additional labels.
                          type: object
                          maxProperties: 32
                          additionalProperties:
                            description: The value of this label.
                            type: string
                            maxLength: 63
                            x-kubernetes-validations:
                              - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                message: must be the value of a label, with letters, digits, "-", "_" and ".", and a letter or digit at both ends
                          x-kubernetes-validations:
                            - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                              message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                            - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                              message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                        annotations:
                          description: Additional annotations.
                          type: object
                          maxProperties: 32
                          additionalProperties:
                            description: Any text.
                            type: string
                            maxLength: 4096
                          x-kubernetes-validations:
                            - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                              message: must have keys with at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                            - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                              message: 'must not use app.kubernetes.io/ and paxoskv.dev/, which are reserved for the operator: use your own domain, such as example.com/team'
                    spec:
                      description: As in a pod. Containers, init containers and volumes are added, securityContext is merged, and other fields replace the operator's. What would break a replica is refused.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        containers:
                          description: Sidecars.
                          type: array
                          maxItems: 8
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            description: A sidecar, or additions to the container node, which runs the replica.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                              - name
                            properties:
                              name:
                                description: As in a pod.
                                type: string
                                minLength: 1
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: '!(self in ["prepare"])'
                                    message: 'must not be prepare: the operator has a container of this name'
                              env:
                                description: As in a pod.
                                type: array
                                maxItems: 64
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - name
                                items:
                                  description: As in a pod.
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                    - name
                                  properties:
                                    name:
                                      description: As in a pod.
                                      type: string
                                      maxLength: 512
                              volumeMounts:
                                description: As in a pod.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - mountPath
                                items:
                                  description: As in a pod.
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                    - name
                                    - mountPath
                                  properties:
                                    name:
                                      description: As in a pod.
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                    mountPath:
                                      description: As in a pod.
                                      type: string
                                      maxLength: 512
                                    readOnly:
                                      description: As in a pod.
                                      type: boolean
                                  x-kubernetes-validations:
                                    - rule: self.name != 'data' || (has(self.readOnly) && self.readOnly)
                                      message: 'must be true for the volume data: only the replica may write to it'
                                      fieldPath: .readOnly
                              image:
                                description: As in a pod.
                                type: string
                                maxLength: 512
                              imagePullPolicy:
                                description: As in a pod.
                                type: string
                                maxLength: 512
                              command:
                                description: As in a pod.
                                type: array
                                maxItems: 64
                                x-kubernetes-list-type: atomic
                                items:
                                  description: As in a pod.
                                  type: string
                                  maxLength: 65536
                              args:
                                description: As in a pod.
                                type: array
                                maxItems: 64
                                x-kubernetes-list-type: atomic
                                items:
                                  description: As in a pod.
                                  type: string
                                  maxLength: 65536
                              workingDir:
                                description: As in a pod.
                                type: string
                                maxLength: 512
                              restartPolicy:
                                description: As in a pod.
                                type: string
                                maxLength: 512
                              ports:
                                description: As in a pod.
                                type: array
                                maxItems: 64
                                x-kubernetes-list-type: atomic
                                items:
                                  description: As in a pod.
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                    - containerPort
                                  properties:
                                    name:
                                      description: As in a pod.
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                      x-kubernetes-validations:
                                        - rule: '!(self in ["redis","peer","http","admin","cluster"])'
                                          message: 'must not be redis or peer or http or admin or cluster: the Services find the replica by these names'
                                    containerPort:
                                      description: As in a pod.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                      x-kubernetes-validations:
                                        - rule: '!(self in [6379,7379,8379,9379,5379])'
                                          message: 'must not be 6379 or 7379 or 8379 or 9379 or 5379: the replica listens there'
                              resources:
                                description: As in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              securityContext:
                                description: As in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              lifecycle:
                                description: As in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              startupProbe:
                                description: As in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              livenessProbe:
                                description: As in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              readinessProbe:
                                description: As in a pod.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            x-kubernetes-validations:
                              - rule: self.name == 'node' || has(self.image)
                                message: must be set for a sidecar; the replica's container has the name node
                                fieldPath: .image
                              - rule: self.name != 'node' || !has(self.image)
                                message: 'must be absent in the container node: set spec.image'
                                fieldPath: .image
                              - rule: self.name != 'node' || !has(self.imagePullPolicy)
                                message: 'must be absent in the container node: set spec.imagePullPolicy'
                                fieldPath: .imagePullPolicy
                              - rule: self.name != 'node' || !has(self.command)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .command
                              - rule: self.name != 'node' || !has(self.args)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .args
                              - rule: self.name != 'node' || !has(self.workingDir)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .workingDir
                              - rule: self.name != 'node' || !has(self.restartPolicy)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .restartPolicy
                              - rule: self.name != 'node' || !has(self.ports)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .ports
                              - rule: self.name != 'node' || !has(self.resources)
                                message: 'must be absent in the container node: set spec.resources'
                                fieldPath: .resources
                              - rule: self.name != 'node' || !has(self.securityContext)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .securityContext
                              - rule: self.name != 'node' || !has(self.lifecycle)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .lifecycle
                              - rule: self.name != 'node' || !has(self.startupProbe)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .startupProbe
                              - rule: self.name != 'node' || !has(self.livenessProbe)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .livenessProbe
                              - rule: self.name != 'node' || !has(self.readinessProbe)
                                message: 'must be absent in the container node: the operator decides how a replica runs'
                                fieldPath: .readinessProbe
                              - rule: self.name != 'node' || !has(self.env) || self.env.all(each, each.name != 'POD_NAME' && !each.name.startsWith('PAXOSCTL_'))
                                message: 'must not have POD_NAME or names that begin with PAXOSCTL_ in the container node: the operator sets them'
                                fieldPath: .env
                              - rule: self.name != 'node' || !has(self.volumeMounts) || self.volumeMounts.all(each, !each.mountPath.matches(r'^[/]*((data|opt[/]paxoskv|(var[/])?run[/]paxoskv)([/].*)?|(var[/])?run|opt|usr([/]local([/]bin)?)?)?[/]*$'))
                                message: 'must not hide /data, /opt/paxoskv, /run/paxoskv or /usr/local/bin in the container node: choose a path such as /mnt/extra'
                                fieldPath: .volumeMounts
                        initContainers:
                          description: They start before the operator's.
                          type: array
                          maxItems: 8
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            description: With restartPolicy Always, a sidecar that starts before the replica and stops after it.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                              - name
                              - image
                            properties:
                              name:
                                description: As in a pod.
                                type: string
                                minLength: 1
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: '!(self in ["node","prepare"])'
                                    message: 'must not be node or prepare: the operator has containers of these names'
                              image:
                                description: As in a pod.
                                type: string
                                maxLength: 512
                              ports:
                                description: As in a pod.
                                type: array
                                maxItems: 64
                                x-kubernetes-list-type: atomic
                                items:
                                  description: As in a pod.
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                    - containerPort
                                  properties:
                                    name:
                                      description: As in a pod.
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                      x-kubernetes-validations:
                                        - rule: '!(self in ["redis","peer","http","admin","cluster"])'
                                          message: 'must not be redis or peer or http or admin or cluster: the Services find the replica by these names'
                                    containerPort:
                                      description: As in a pod.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                      x-kubernetes-validations:
                                        - rule: '!(self in [6379,7379,8379,9379,5379])'
                                          message: 'must not be 6379 or 7379 or 8379 or 9379 or 5379: the replica listens there'
                              volumeMounts:
                                description: As in a pod.
                                type: array
                                maxItems: 16
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - mountPath
                                items:
                                  description: As in a pod.
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                    - name
                                    - mountPath
                                  properties:
                                    name:
                                      description: As in a pod.
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                    mountPath:
                                      description: As in a pod.
                                      type: string
                                      maxLength: 512
                                    readOnly:
                                      description: As in a pod.
                                      type: boolean
                                  x-kubernetes-validations:
                                    - rule: self.name != 'data' || (has(self.readOnly) && self.readOnly)
                                      message: 'must be true for the volume data: only the replica may write to it'
                                      fieldPath: .readOnly
                        volumes:
                          description: Additional volumes.
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            description: As in a pod.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                              - name
                            properties:
                              name:
                                description: As in a pod.
                                type: string
                                minLength: 1
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: '!(self in ["data","orders","cluster-secret","auth","tls","client-authority"])'
                                    message: 'must not be data or orders or cluster-secret or auth or tls or client-authority: the operator has volumes of these names'
                        securityContext:
                          description: As in a pod.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            runAsUser:
                              description: As in a pod.
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 2147483647
                            runAsGroup:
                              description: As in a pod.
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 2147483647
                            fsGroup:
                              description: As in a pod.
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 2147483647
                          x-kubernetes-validations:
                            - rule: '!has(self.runAsUser)'
                              message: 'must be absent: the replica''s files belong to its user; a sidecar can have its own securityContext'
                              fieldPath: .runAsUser
                            - rule: '!has(self.runAsGroup)'
                              message: 'must be absent: the replica''s files belong to its user; a sidecar can have its own securityContext'
                              fieldPath: .runAsGroup
                            - rule: '!has(self.fsGroup)'
                              message: 'must be absent: the replica''s files belong to its user; a sidecar can have its own securityContext'
                              fieldPath: .fsGroup
                        terminationGracePeriodSeconds:
                          description: A replica needs this time to hand over its work.
                          type: integer
                          format: int32
                          minimum: 15
                          maximum: 2147483647
                        restartPolicy:
                          description: A replica always restarts.
                          type: string
                          enum:
                            - Always
                        dnsPolicy:
                          description: As in a pod.
                          type: string
                          minLength: 1
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: '!(self in ["Default"])'
                              message: 'must not be Default: replicas find each other by the cluster''s DNS'
                        hostNetwork:
                          description: As in a pod.
                          type: boolean
                        hostname:
                          description: As in a pod.
                          type: string
                          maxLength: 512
                        subdomain:
                          description: As in a pod.
                          type: string
                          maxLength: 512
                        nodeName:
                          description: As in a pod.
                          type: string
                          maxLength: 512
                        activeDeadlineSeconds:
                          description: As in a pod.
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                      x-kubernetes-validations:
                        - rule: '!has(self.hostNetwork)'
                          message: 'must be absent: all replicas use the same ports; spec.service admits clients from outside'
                          fieldPath: .hostNetwork
                        - rule: '!has(self.hostname)'
                          message: 'must be absent: replicas find each other by the names of their pods'
                          fieldPath: .hostname
                        - rule: '!has(self.subdomain)'
                          message: 'must be absent: replicas find each other by the names of their pods'
                          fieldPath: .subdomain
                        - rule: '!has(self.nodeName)'
                          message: 'must be absent: all replicas would fail with one node; set nodeSelector or affinity'
                          fieldPath: .nodeName
                        - rule: '!has(self.activeDeadlineSeconds)'
                          message: 'must be absent: replicas would stop without regard to the quorum'
                          fieldPath: .activeDeadlineSeconds
                        - rule: '!has(self.containers) || self.containers.all(each, !has(each.volumeMounts) || each.volumeMounts.all(mount, mount.name in ["data","orders","cluster-secret","auth","tls","client-authority"] || (has(self.volumes) && self.volumes.exists(volume, volume.name == mount.name))))'
                          message: 'must mount only volumes that exist: add the missing one to podTemplate.spec.volumes'
                          fieldPath: .containers
                        - rule: '!has(self.initContainers) || self.initContainers.all(each, !has(each.volumeMounts) || each.volumeMounts.all(mount, mount.name in ["data","orders","cluster-secret","auth","tls","client-authority"] || (has(self.volumes) && self.volumes.exists(volume, volume.name == mount.name))))'
                          message: 'must mount only volumes that exist: add the missing one to podTemplate.spec.volumes'
                          fieldPath: .initContainers
                engine:
                  description: The replicas' settings. A change restarts the pods one at a time.
                  type: object
                  properties:
                    dataQuota:
                      description: The limit for all keys and values, with 112 bytes added for each key. Above it, the cluster evicts keys where a policy allows that, and otherwise refuses writes and still accepts deletes. At most a third of storage.size. The memory limit sets a quota, too, and the lower one applies. While the field is set, CONFIG SET cannot change maxmemory.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0
                          message: must be a quantity, such as 10Gi
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''1Mi'')) >= 0'
                          message: 'must be at least 1Mi: to leave the quota to the memory limit, omit the field'
                    leaseReads:
                      description: Whether the leader answers reads by a lease. This is faster, but reads can be stale if a clock runs wrong by a fifth or a machine freezes.
                      type: boolean
                      default: false
                  default:
                    leaseReads: false
                databases:
                  description: The numbered databases, their quotas and their eviction policies. A change restarts no pod. CONFIG SET cannot change what is set here. It needs an image of release 0.3.0 or later.
                  type: object
                  properties:
                    count:
                      description: The number of databases. A new cluster has 16. Removing the field keeps the present number.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1024
                    evictionPolicy:
                      description: Which keys are deleted when a quota is reached, in the databases without a policy of their own. With noeviction, the default, writes are refused instead.
                      type: string
                      enum:
                        - noeviction
                        - allkeys-lru
                        - allkeys-lfu
                        - allkeys-lrm
                        - allkeys-random
                        - volatile-lru
                        - volatile-lfu
                        - volatile-lrm
                        - volatile-random
                        - volatile-ttl
                    evictionSamples:
                      description: How many keys are compared to choose one for eviction. The default is 5.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 64
                    overrides:
                      description: The databases that have a quota or a policy of their own.
                      type: array
                      maxItems: 1024
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - index
                      items:
                        description: The settings of one database.
                        type: object
                        required:
                          - index
                        properties:
                          index:
                            description: Its number, as in SELECT.
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 1023
                          quota:
                            description: The limit for its keys and values. The data quota of the cluster applies as well.
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0
                                message: must be a quantity, such as 10Gi
                              - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                                message: 'must be at least 1Ki: for no quota, omit the field'
                          evictionPolicy:
                            description: Which of its keys are deleted when a quota is reached.
                            type: string
                            enum:
                              - noeviction
                              - allkeys-lru
                              - allkeys-lfu
                              - allkeys-lrm
                              - allkeys-random
                              - volatile-lru
                              - volatile-lfu
                              - volatile-lrm
                              - volatile-random
                              - volatile-ttl
                  x-kubernetes-validations:
                    - rule: '!has(self.count) || !has(self.overrides) || self.overrides.all(each, each.index < self.count)'
                      message: must name only databases below count, since they are numbered from 0
                      fieldPath: .overrides
                backup:
                  description: Scheduled backups and an archive of the log, to restore any moment since the oldest backup. A change restarts no replica. The files outlive this field and the cluster.
                  type: object
                  required:
                    - destination
                  properties:
                    destination:
                      description: Where backups and the log are stored.
                      type: object
                      properties:
                        s3:
                          description: A bucket of Amazon S3, or of a server with its API.
                          type: object
                          required:
                            - bucket
                          properties:
                            bucket:
                              description: The name of the bucket, which must exist.
                              type: string
                              maxLength: 63
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9][-a-z0-9._]+[a-z0-9]$')
                                  message: must be the name of a bucket, without s3:// and without a path, such as my-backups
                            prefix:
                              description: The folder in the bucket.
                              type: string
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\w[-\w.]*([/]\w[-\w.]*)*$')
                                  message: must be names of letters, digits, "_", "-" and "." with "/" only between them, none beginning with "." or "-", such as shop/demo
                            endpoint:
                              description: The URL of the server, by default that of Amazon S3 in the region.
                              type: string
                              maxLength: 270
                              x-kubernetes-validations:
                                - rule: self.matches(r'^https?:[/][/][-\w.:\x5b\x5d]+[/]?$')
                                  message: must be a URL without a path, such as https://s3.example.com:9000
                            region:
                              description: The region of the bucket, by default us-east-1.
                              type: string
                              maxLength: 63
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[-\w]+$')
                                  message: must be the name of a region, such as eu-west-1
                            addressing:
                              description: Whether the bucket is in the path or in the host name of requests. By default, Path with an endpoint, else Virtual.
                              type: string
                              enum:
                                - Path
                                - Virtual
                            secretName:
                              description: A Secret in the same namespace with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for temporary keys, AWS_SESSION_TOKEN.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                            serviceAccountName:
                              description: 'In place of keys: a ServiceAccount of yours with a role by EKS Pod Identity or IAM roles for service accounts. Without a role, the pod uses the instance profile of its node.'
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                            authoritySecretName:
                              description: A Secret with ca.crt, if the certificate of the server is from a private authority.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                            encryption:
                              description: 'Server-side encryption of new files, by default that of the bucket. A restore ignores it: S3 decrypts by itself.'
                              type: object
                              required:
                                - type
                              properties:
                                type:
                                  description: AES256 uses keys that S3 manages, aws:kms a key in KMS.
                                  type: string
                                  enum:
                                    - AES256
                                    - aws:kms
                                kmsKeyId:
                                  description: The ID, ARN or alias of the key, by default aws/s3.
                                  type: string
                                  maxLength: 2048
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[-\w:/.]+$')
                                      message: must be the ID, the ARN or the alias of a key, such as alias/backups
                                bucketKey:
                                  description: Whether to use an S3 Bucket Key, which saves most requests to KMS.
                                  type: boolean
                              x-kubernetes-validations:
                                - rule: self.type == 'aws:kms' || (!has(self.kmsKeyId) && !has(self.bucketKey))
                                  message: must have the type aws:kms if it has kmsKeyId or bucketKey
                            proxy:
                              description: An HTTP proxy for the requests to S3 and to the token service of AWS.
                              type: object
                              properties:
                                url:
                                  description: The URL of the proxy.
                                  type: string
                                  maxLength: 270
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^https?:[/][/][-\w.:\x5b\x5d]+[/]?$')
                                      message: 'must be a URL without a path and a password, such as http://proxy.example.com:3128: use secretName for a password'
                                secretName:
                                  description: 'In place of url: a Secret whose key url has the URL with a user and a password.'
                                  type: string
                                  maxLength: 253
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                      message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                noProxy:
                                  description: Domains and addresses that are reached directly, separated by commas, as in NO_PROXY.
                                  type: string
                                  maxLength: 4096
                              x-kubernetes-validations:
                                - rule: has(self.url) != has(self.secretName)
                                  message: must have either url or secretName
                          x-kubernetes-validations:
                            - rule: has(self.secretName) != has(self.serviceAccountName)
                              message: must have either secretName or serviceAccountName
                        volume:
                          description: A volume of yours. The operator never changes or deletes its claim.
                          type: object
                          required:
                            - claimName
                          properties:
                            claimName:
                              description: A PersistentVolumeClaim in the same namespace.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                            path:
                              description: The directory on the volume.
                              type: string
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\w[-\w.]*([/]\w[-\w.]*)*$')
                                  message: must be names of letters, digits, "_", "-" and "." with "/" only between them, none beginning with "." or "-", such as shop/demo
                      x-kubernetes-validations:
                        - rule: has(self.s3) != has(self.volume)
                          message: must have either s3 or volume
                    schedule:
                      description: When backups start, as in cron, in UTC. The first backup starts at once. The condition BackupsReady reports a mistake in a field, and the previous schedule then stays.
                      type: string
                      maxLength: 128
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\s*(@\w+|\S+(\s+\S+){4,6})\s*$')
                          message: 'must be @hourly, @daily, @weekly, @monthly or five fields of cron: minute, hour, day, month and day of the week, such as "30 2 * * *"'
                      default: '@daily'
                    keep:
                      description: How many backups are kept. Older ones are deleted with their log.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1000
                      default: 7
                    keepDays:
                      description: Also keeps what is needed to restore any moment of so many days.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 3650
                    resources:
                      description: Requests and limits of the archiver, as in a container.
                      type: object
                      properties:
                        requests:
                          description: Reserved resources.
                          type: object
                          properties:
                            cpu:
                              description: CPUs, such as 2, 0.5 or 500m.
                              x-kubernetes-preserve-unknown-fields: true
                              pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9])?$
                              minimum: 0
                              maxLength: 32
                            memory:
                              description: Memory, such as 2Gi.
                              anyOf:
                                - type: integer
                                - type: string
                              x-kubernetes-int-or-string: true
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                                  message: must be a quantity, such as 2, 500m or 1Gi
                                - rule: (oldSelf.hasValue() && oldSelf.value() == self) || !isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('0')) <= 0 || quantity(string(self)).compareTo(quantity('1M')) >= 0
                                  message: 'must be 0 or at least 1M: a number counts bytes, and the suffix m thousandths of a byte. For megabytes, write M or Mi, as in 512Mi'
                                  optionalOldSelf: true
                            ephemeral-storage:
                              description: Disk space on the node, such as 1Gi.
                              anyOf:
                                - type: integer
                                - type: string
                              x-kubernetes-int-or-string: true
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                                  message: must be a quantity, such as 2, 500m or 1Gi
                                - rule: (oldSelf.hasValue() && oldSelf.value() == self) || !isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('0')) <= 0 || quantity(string(self)).compareTo(quantity('1M')) >= 0
                                  message: 'must be 0 or at least 1M: a number counts bytes, and the suffix m thousandths of a byte. For megabytes, write M or Mi, as in 512Mi'
                                  optionalOldSelf: true
                        limits:
                          description: Upper limits.
                          type: object
                          properties:
                            cpu:
                              description: CPUs, such as 2, 0.5 or 500m.
                              x-kubernetes-preserve-unknown-fields: true
                              pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9])?$
                              minimum: 0
                              maxLength: 32
                            memory:
                              description: Memory, such as 2Gi.
                              anyOf:
                                - type: integer
                                - type: string
                              x-kubernetes-int-or-string: true
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                                  message: must be a quantity, such as 2, 500m or 1Gi
                                - rule: (oldSelf.hasValue() && oldSelf.value() == self) || !isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('0')) <= 0 || quantity(string(self)).compareTo(quantity('1M')) >= 0
                                  message: 'must be 0 or at least 1M: a number counts bytes, and the suffix m thousandths of a byte. For megabytes, write M or Mi, as in 512Mi'
                                  optionalOldSelf: true
                            ephemeral-storage:
                              description: Disk space on the node, such as 1Gi.
                              anyOf:
                                - type: integer
                                - type: string
                              x-kubernetes-int-or-string: true
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                                  message: must be a quantity, such as 2, 500m or 1Gi
                                - rule: (oldSelf.hasValue() && oldSelf.value() == self) || !isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('0')) <= 0 || quantity(string(self)).compareTo(quantity('1M')) >= 0
                                  message: 'must be 0 or at least 1M: a number counts bytes, and the suffix m thousandths of a byte. For megabytes, write M or Mi, as in 512Mi'
                                  optionalOldSelf: true
                      x-kubernetes-validations:
                        - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.memory) || !has(self.limits.memory) || !isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory)) || quantity(string(self.requests.memory)).compareTo(quantity(string(self.limits.memory))) <= 0'
                          message: 'must not request more memory than its limit: lower the request or raise the limit'
                        - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.ephemeral__dash__storage) || !has(self.limits.ephemeral__dash__storage) || !isQuantity(string(self.requests.ephemeral__dash__storage)) || !isQuantity(string(self.limits.ephemeral__dash__storage)) || quantity(string(self.requests.ephemeral__dash__storage)).compareTo(quantity(string(self.limits.ephemeral__dash__storage))) <= 0'
                          message: 'must not request more ephemeral-storage than its limit: lower the request or raise the limit'
                        - rule: '!has(self.limits) || !has(self.limits.memory) || !isQuantity(string(self.limits.memory)) || quantity(string(self.limits.memory)).compareTo(quantity(''128Mi'')) >= 0'
                          message: 'must be at least 128Mi: with less, a replica cannot start'
                          fieldPath: .limits.memory
                      default:
                        requests:
                          cpu: 50m
                          memory: 256Mi
                bootstrap:
                  description: The data that a new cluster starts with, by default none. It has no effect once the cluster has data.
                  type: object
                  required:
                    - recovery
                  properties:
                    recovery:
                      description: Restores the archive of another cluster.
                      type: object
                      required:
                        - source
                      properties:
                        source:
                          description: The backup.destination of that cluster.
                          type: object
                          properties:
                            s3:
                              description: A bucket of Amazon S3, or of a server with its API.
                              type: object
                              required:
                                - bucket
                              properties:
                                bucket:
                                  description: The name of the bucket, which must exist.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9][-a-z0-9._]+[a-z0-9]$')
                                      message: must be the name of a bucket, without s3:// and without a path, such as my-backups
                                prefix:
                                  description: The folder in the bucket.
                                  type: string
                                  maxLength: 512
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^\w[-\w.]*([/]\w[-\w.]*)*$')
                                      message: must be names of letters, digits, "_", "-" and "." with "/" only between them, none beginning with "." or "-", such as shop/demo
                                endpoint:
                                  description: The URL of the server, by default that of Amazon S3 in the region.
                                  type: string
                                  maxLength: 270
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^https?:[/][/][-\w.:\x5b\x5d]+[/]?$')
                                      message: must be a URL without a path, such as https://s3.example.com:9000
                                region:
                                  description: The region of the bucket, by default us-east-1.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[-\w]+$')
                                      message: must be the name of a region, such as eu-west-1
                                addressing:
                                  description: Whether the bucket is in the path or in the host name of requests. By default, Path with an endpoint, else Virtual.
                                  type: string
                                  enum:
                                    - Path
                                    - Virtual
                                secretName:
                                  description: A Secret in the same namespace with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for temporary keys, AWS_SESSION_TOKEN.
                                  type: string
                                  maxLength: 253
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                      message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                serviceAccountName:
                                  description: 'In place of keys: a ServiceAccount of yours with a role by EKS Pod Identity or IAM roles for service accounts. Without a role, the pod uses the instance profile of its node.'
                                  type: string
                                  maxLength: 253
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                      message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                authoritySecretName:
                                  description: A Secret with ca.crt, if the certificate of the server is from a private authority.
                                  type: string
                                  maxLength: 253
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                      message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                encryption:
                                  description: 'Server-side encryption of new files, by default that of the bucket. A restore ignores it: S3 decrypts by itself.'
                                  type: object
                                  required:
                                    - type
                                  properties:
                                    type:
                                      description: AES256 uses keys that S3 manages, aws:kms a key in KMS.
                                      type: string
                                      enum:
                                        - AES256
                                        - aws:kms
                                    kmsKeyId:
                                      description: The ID, ARN or alias of the key, by default aws/s3.
                                      type: string
                                      maxLength: 2048
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[-\w:/.]+$')
                                          message: must be the ID, the ARN or the alias of a key, such as alias/backups
                                    bucketKey:
                                      description: Whether to use an S3 Bucket Key, which saves most requests to KMS.
                                      type: boolean
                                  x-kubernetes-validations:
                                    - rule: self.type == 'aws:kms' || (!has(self.kmsKeyId) && !has(self.bucketKey))
                                      message: must have the type aws:kms if it has kmsKeyId or bucketKey
                                proxy:
                                  description: An HTTP proxy for the requests to S3 and to the token service of AWS.
                                  type: object
                                  properties:
                                    url:
                                      description: The URL of the proxy.
                                      type: string
                                      maxLength: 270
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^https?:[/][/][-\w.:\x5b\x5d]+[/]?$')
                                          message: 'must be a URL without a path and a password, such as http://proxy.example.com:3128: use secretName for a password'
                                    secretName:
                                      description: 'In place of url: a Secret whose key url has the URL with a user and a password.'
                                      type: string
                                      maxLength: 253
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                    noProxy:
                                      description: Domains and addresses that are reached directly, separated by commas, as in NO_PROXY.
                                      type: string
                                      maxLength: 4096
                                  x-kubernetes-validations:
                                    - rule: has(self.url) != has(self.secretName)
                                      message: must have either url or secretName
                              x-kubernetes-validations:
                                - rule: has(self.secretName) != has(self.serviceAccountName)
                                  message: must have either secretName or serviceAccountName
                            volume:
                              description: A volume of yours. The operator never changes or deletes its claim.
                              type: object
                              required:
                                - claimName
                              properties:
                                claimName:
                                  description: A PersistentVolumeClaim in the same namespace.
                                  type: string
                                  maxLength: 253
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                      message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                                path:
                                  description: The directory on the volume.
                                  type: string
                                  maxLength: 512
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^\w[-\w.]*([/]\w[-\w.]*)*$')
                                      message: must be names of letters, digits, "_", "-" and "." with "/" only between them, none beginning with "." or "-", such as shop/demo
                          x-kubernetes-validations:
                            - rule: has(self.s3) != has(self.volume)
                              message: must have either s3 or volume
                        time:
                          description: The moment to restore, such as 2026-11-21T16:53:00Z. By default, the end of the archive.
                          type: string
                          format: date-time
                          maxLength: 40
                        backup:
                          description: 'In place of a time: the name of the backup to restore.'
                          type: string
                          maxLength: 128
                          x-kubernetes-validations:
                            - rule: self.matches(r'^\w[-\w.:]*$')
                              message: must be the name of a backup, as in status.backup.lastBackup.name
                        clusterId:
                          description: The status.clusterId of that cluster, if the source holds the archives of several.
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[0-9a-f]{32}$')
                              message: 'must be the id of a cluster: 32 hexadecimal digits'
                      x-kubernetes-validations:
                        - rule: '!has(self.time) || !has(self.backup)'
                          message: 'must not have both time and backup: remove one'
              x-kubernetes-validations:
                - rule: '!has(self.engine.dataQuota) || !isQuantity(self.engine.dataQuota) || !isQuantity(self.storage.size) || quantity(self.engine.dataQuota).add(quantity(self.engine.dataQuota)).add(quantity(self.engine.dataQuota)).compareTo(quantity(self.storage.size)) <= 0'
                  message: 'must be at most a third of storage.size, since a volume holds the log and up to two snapshots: lower the quota or enlarge the volume'
                  fieldPath: .engine.dataQuota
                - rule: self.auth.enabled || !has(self.users) || size(self.users) == 0
                  message: 'must be empty while auth is not enabled, since everybody may do everything then: set auth.enabled to true'
                  fieldPath: .users
                - rule: '!has(self.tls) || !(has(self.tls.allowPlaintext) && self.tls.allowPlaintext) || !self.image.matches(''node:0[.][12][.]0(@|$)'')'
                  message: 'must not be true with an image of release 0.1.0 or 0.2.0, whose replicas cannot accept both TLS and plaintext: upgrade spec.image first'
                  fieldPath: .tls.allowPlaintext
                - rule: '!has(self.bootstrap) || has(oldSelf.bootstrap)'
                  message: 'must not be added, since a restore never replaces the data of a cluster: create a new PaxosCluster with it'
                  fieldPath: .bootstrap
                - rule: has(oldSelf.tls) || !has(self.tls) || (has(self.tls.allowPlaintext) && self.tls.allowPlaintext)
                  message: 'must be added with allowPlaintext: true, since clients without TLS would be locked out: remove allowPlaintext when all of them use TLS'
                  fieldPath: .tls
                - rule: has(self.tls) || !has(oldSelf.tls) || (has(oldSelf.tls.allowPlaintext) && oldSelf.tls.allowPlaintext)
                  message: 'must have allowPlaintext: true before it is removed, since clients with TLS would be locked out: set that first, and move the clients to plaintext'
                  fieldPath: .tls
              default:
                replicas: 3
                image: paxoskv/node:0.3.0
                imagePullPolicy: IfNotPresent
                storage:
                  size: 10Gi
                  retentionPolicy:
                    whenDeleted: Retain
                    whenScaled: Delete
                resources:
                  requests:
                    cpu: 100m
                    memory: 256Mi
                scheduling: {}
                updateStrategy:
                  type: LeaderLast
                paused: false
                podDisruptionBudget:
                  enabled: true
                service:
                  type: ClusterIP
                monitoring:
                  monitor: None
                  interval: 30s
                networkPolicy:
                  enabled: true
                auth:
                  enabled: true
                pod: {}
                engine:
                  leaseReads: false
            status:
              description: The observed cluster.
              type: object
              properties:
                observedGeneration:
                  description: The generation of the spec that this status describes.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 9007199254740991
                reason:
                  description: 'The column REASON: Serving, or what affects clients and what causes it, separated by commas.'
                  type: string
                  maxLength: 1024
                message:
                  description: The explanation of `reason`, for people.
                  type: string
                  maxLength: 32768
                conditions:
                  description: Conditions of the cluster.
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  items:
                    description: One condition.
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    properties:
                      type:
                        description: The type of the condition.
                        type: string
                        maxLength: 316
                      status:
                        description: Whether the condition holds.
                        type: string
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      reason:
                        description: The reason, for programs.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: The explanation, for people.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                        maxLength: 40
                      observedGeneration:
                        description: The generation of the spec that this condition describes.
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                clusterId:
                  description: 'The id of the cluster: 32 hexadecimal digits.'
                  type: string
                  maxLength: 32
                bootstrap:
                  description: The replica that bootstraps the cluster. The operator records it before it acts.
                  type: object
                  required:
                    - clusterId
                    - seed
                  properties:
                    clusterId:
                      description: The id that the cluster gets.
                      type: string
                      maxLength: 32
                    seed:
                      description: 'The id of a replica: 12 hexadecimal digits.'
                      type: string
                      maxLength: 12
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: 'must not change: a cluster bootstraps only once'
                recovery:
                  description: The recovery from a lost quorum, after you have ordered it.
                  type: object
                  required:
                    - request
                    - fromCluster
                    - toCluster
                    - seedPod
                    - survivors
                    - done
                    - startedAt
                  properties:
                    request:
                      description: The annotation that started the recovery.
                      type: string
                      maxLength: 1024
                    fromCluster:
                      description: The id of the cluster that lost its quorum.
                      type: string
                      maxLength: 32
                    toCluster:
                      description: The id of the new cluster.
                      type: string
                      maxLength: 32
                    seedPod:
                      description: The pod of the first replica of the new cluster.
                      type: string
                      maxLength: 253
                    survivors:
                      description: The pods whose volumes were named.
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        description: The name of a pod.
                        type: string
                        maxLength: 253
                    done:
                      description: Whether the new cluster has answered.
                      type: boolean
                    startedAt:
                      description: When the recovery started.
                      type: string
                      format: date-time
                      maxLength: 40
                refusedRecovery:
                  description: The last recovery order that the operator refused. The order has no effect while its annotation stays the same.
                  type: object
                  required:
                    - request
                    - message
                  properties:
                    request:
                      description: The annotation, or its beginning.
                      type: string
                      maxLength: 1025
                    message:
                      description: The explanation, for people.
                      type: string
                      maxLength: 32768
                replicas:
                  description: The number of pods.
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                readyReplicas:
                  description: The number of ready pods.
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                updatedReplicas:
                  description: The number of pods with the current settings.
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                ready:
                  description: Ready and desired pods, such as 3/3.
                  type: string
                  maxLength: 16
                selector:
                  description: The label selector of the pods, for autoscalers.
                  type: string
                  maxLength: 1024
                leader:
                  description: The pod that leads.
                  type: string
                  maxLength: 253
                members:
                  description: The members, voters and learners.
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - id
                  items:
                    description: One member of the cluster.
                    type: object
                    required:
                      - id
                      - role
                      - ready
                    properties:
                      id:
                        description: 'The id of a replica: 12 hexadecimal digits.'
                        type: string
                        maxLength: 12
                      pod:
                        description: The pod of the member.
                        type: string
                        maxLength: 253
                      role:
                        description: Leader and Voter have a vote. A Learner receives all data and has no vote yet.
                        type: string
                        enum:
                          - Leader
                          - Voter
                          - Learner
                      lag:
                        description: How many slots the member is behind the leader.
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                      version:
                        description: The release that the member runs.
                        type: string
                        maxLength: 128
                      ready:
                        description: Whether its pod is ready.
                        type: boolean
                dataQuota:
                  description: 'The data quota in effect: engine.dataQuota, or what the memory of the smallest member allows.'
                  type: string
                  maxLength: 32
                usage:
                  description: How full the cluster is. The operator updates the figures when one has changed by a tenth, at most twice a minute. Replicas report them since release 0.3.0.
                  type: object
                  required:
                    - dataBytes
                    - memoryBytes
                    - memoryLimitBytes
                    - diskBytes
                    - diskSizeBytes
                    - time
                  properties:
                    dataBytes:
                      description: The size of the data, as the quota counts it.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                    memoryBytes:
                      description: The memory that the replica with the least free memory uses.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                    memoryLimitBytes:
                      description: The memory limit of that replica, or else the memory of its node.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                    diskBytes:
                      description: The used space on the volume with the least free space.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                    diskSizeBytes:
                      description: The size of that volume, or 0 if it is unknown.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                    data:
                      description: The size of the data for people, such as 120Mi.
                      type: string
                      maxLength: 32
                    memory:
                      description: Used and allowed memory for people, such as 310Mi/1Gi.
                      type: string
                      maxLength: 32
                    disk:
                      description: Used and total disk space for people, such as 1.2Gi/10Gi.
                      type: string
                      maxLength: 32
                    time:
                      description: When the replicas reported these figures.
                      type: string
                      format: date-time
                      maxLength: 40
                podFailures:
                  description: The last failure of each existing pod that has had one.
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - pod
                  items:
                    description: The last container of a pod that has failed.
                    type: object
                    required:
                      - pod
                      - container
                      - reason
                      - exitCode
                      - time
                    properties:
                      pod:
                        description: The name of the pod.
                        type: string
                        maxLength: 253
                      container:
                        description: The name of the container.
                        type: string
                        maxLength: 253
                      reason:
                        description: The reason that the kubelet reports, such as OOMKilled or Error.
                        type: string
                        maxLength: 253
                      exitCode:
                        description: The exit code.
                        type: integer
                        format: int32
                        minimum: -2147483648
                        maximum: 2147483647
                      time:
                        description: When the container ended.
                        type: string
                        format: date-time
                        maxLength: 40
                settings:
                  description: Whether spec.databases is in effect.
                  type: object
                  required:
                    - ready
                  properties:
                    ready:
                      description: Whether the cluster has all these settings.
                      type: boolean
                    message:
                      description: Why it does not have them.
                      type: string
                      maxLength: 1024
                users:
                  description: The users that the operator manages.
                  type: array
                  maxItems: 128
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    description: One user.
                    type: object
                    required:
                      - name
                      - secretName
                      - ready
                    properties:
                      name:
                        description: Its name.
                        type: string
                        maxLength: 63
                      secretName:
                        description: The Secret with its password.
                        type: string
                        maxLength: 253
                      ready:
                        description: Whether the cluster has its rules and its password.
                        type: boolean
                      message:
                        description: Why it is not ready.
                        type: string
                        maxLength: 1024
                tls:
                  description: The state of TLS. It is absent if neither the spec nor a pod has TLS.
                  type: object
                  required:
                    - enabled
                    - plaintextAllowed
                    - secretName
                  properties:
                    enabled:
                      description: Whether all pods accept TLS.
                      type: boolean
                    plaintextAllowed:
                      description: Whether any pod accepts connections without TLS.
                      type: boolean
                    secretName:
                      description: The Secret with the certificate and ca.crt.
                      type: string
                      maxLength: 253
                    certificateExpiresAt:
                      description: When the certificate in this Secret expires.
                      type: string
                      format: date-time
                      maxLength: 40
                    authority:
                      description: The id of the authority, with tls.managed.
                      type: string
                      maxLength: 64
                    authorityExpiresAt:
                      description: When the certificate of this authority expires.
                      type: string
                      format: date-time
                      maxLength: 40
                backup:
                  description: The archive, as the archiver last reported it.
                  type: object
                  properties:
                    destination:
                      description: Its URL, or its directory in the pod of the archiver.
                      type: string
                      maxLength: 1024
                    backups:
                      description: The number of backups.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                    lastBackup:
                      description: The newest backup that was written and checked.
                      type: object
                      required:
                        - name
                        - time
                        - bytes
                      properties:
                        name:
                          description: Its name in the archive.
                          type: string
                          maxLength: 1024
                        time:
                          description: The moment that it holds.
                          type: string
                          format: date-time
                          maxLength: 40
                        bytes:
                          description: Its size.
                          type: integer
                          format: int64
                          minimum: 0
                          maximum: 9007199254740991
                    nextBackupAt:
                      description: When the next backup is due.
                      type: string
                      format: date-time
                      maxLength: 40
                    running:
                      description: The backup in progress.
                      type: object
                      required:
                        - startedAt
                        - phase
                        - percent
                        - bytes
                      properties:
                        startedAt:
                          description: When it started.
                          type: string
                          format: date-time
                          maxLength: 40
                        phase:
                          description: A backup is written, then read back.
                          type: string
                          enum:
                            - Writing
                            - Verifying
                        percent:
                          description: The progress of this phase, in steps of 10.
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 100
                        bytes:
                          description: The bytes of this phase at the last step.
                          type: integer
                          format: int64
                          minimum: 0
                          maximum: 9007199254740991
                    restorableFrom:
                      description: Every moment from this one to restorableUntil can be restored.
                      type: string
                      format: date-time
                      maxLength: 40
                    restorableUntil:
                      description: The last moment that is known to be restorable. The archive may be five minutes further.
                      type: string
                      format: date-time
                      maxLength: 40
                    gaps:
                      description: Gaps in the archived log before restorableFrom.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                    request:
                      description: The last backup that the annotation paxoskv.dev/backup asked for.
                      type: object
                      required:
                        - id
                        - phase
                      properties:
                        id:
                          description: The annotation, or its beginning.
                          type: string
                          maxLength: 64
                        phase:
                          description: How far it is. A backup that has Failed is retried.
                          type: string
                          enum:
                            - Pending
                            - Running
                            - Completed
                            - Failed
                        backup:
                          description: The name of the backup, once it is Completed.
                          type: string
                          maxLength: 1024
                        message:
                          description: The explanation, for people.
                          type: string
                          maxLength: 1024
                restore:
                  description: The restore that spec.bootstrap.recovery asks for.
                  type: object
                  required:
                    - phase
                    - message
                  properties:
                    phase:
                      description: 'A restore that has Failed is retried. Skipped: the volumes held a cluster already.'
                      type: string
                      enum:
                        - Running
                        - Failed
                        - Completed
                        - Skipped
                    message:
                      description: The explanation, for people.
                      type: string
                      maxLength: 1024
                binding:
                  description: The Secret with everything that a client needs to connect (servicebinding.io).
                  type: object
                  required:
                    - name
                  properties:
                    name:
                      description: Its name.
                      type: string
                      maxLength: 253
              x-kubernetes-validations:
                - rule: '!has(oldSelf.bootstrap) || has(self.bootstrap)'
                  message: 'must not be removed: a cluster bootstraps only once'
                  fieldPath: .bootstrap
              default:
                observedGeneration: 0
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 40
              message: must have at most 40 characters in metadata.name, since names of pods and Services begin with it
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: must have only lower-case letters, digits and "-" in metadata.name, and begin with a letter, such as my-cluster
            - rule: '!has(oldSelf.status) || !(has(oldSelf.status.bootstrap) || has(oldSelf.status.clusterId)) || (has(self.spec.storage.storageClassName) ? self.spec.storage.storageClassName : '''') == (has(oldSelf.spec.storage.storageClassName) ? oldSelf.spec.storage.storageClassName : '''')'
              message: 'must not change after the cluster is bootstrapped: to use another class, restore a backup into a new PaxosCluster'
              fieldPath: .spec.storage.storageClassName
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: paxoskv-operator
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
rules:
  - apiGroups:
      - paxoskv.dev
    resources:
      - paxosclusters
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - paxoskv.dev
    resources:
      - paxosclusters/status
    verbs:
      - patch
  - apiGroups:
      - ''
    resources:
      - pods
    verbs:
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ''
    resources:
      - pods/eviction
    verbs:
      - create
  - apiGroups:
      - ''
    resources:
      - persistentvolumeclaims
    verbs:
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - apps
    resources:
      - statefulsets
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - apps
    resources:
      - deployments
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ''
    resources:
      - services
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ''
    resources:
      - serviceaccounts
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ''
    resources:
      - configmaps
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ''
    resources:
      - secrets
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - networking.k8s.io
    resources:
      - networkpolicies
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - policy
    resources:
      - poddisruptionbudgets
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - cert-manager.io
    resources:
      - certificates
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - monitoring.coreos.com
    resources:
      - servicemonitors
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - monitoring.coreos.com
    resources:
      - podmonitors
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ''
    resources:
      - namespaces
    verbs:
      - get
  - apiGroups:
      - events.k8s.io
    resources:
      - events
    verbs:
      - create
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: paxoskv-operator-view
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
    servicebinding.io/controller: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups:
      - paxoskv.dev
    resources:
      - paxosclusters
      - paxosclusters/status
      - paxosclusters/scale
    verbs:
      - get
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: paxoskv-operator-edit
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups:
      - paxoskv.dev
    resources:
      - paxosclusters
      - paxosclusters/scale
    verbs:
      - create
      - update
      - patch
      - delete
      - deletecollection
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: paxoskv-operator
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: paxoskv-operator
subjects:
  - kind: ServiceAccount
    name: paxoskv-operator
    namespace: paxoskv-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: paxoskv-operator-lease
  namespace: paxoskv-system
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
rules:
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - create
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - get
      - update
    resourceNames:
      - paxoskv-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: paxoskv-operator-lease
  namespace: paxoskv-system
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: paxoskv-operator-lease
subjects:
  - kind: ServiceAccount
    name: paxoskv-operator
    namespace: paxoskv-system
---
apiVersion: v1
kind: Service
metadata:
  name: paxoskv-operator
  namespace: paxoskv-system
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
  ports:
    - name: metrics
      port: 8081
      targetPort: metrics
      protocol: TCP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: paxoskv-operator
  namespace: paxoskv-system
  labels:
    app.kubernetes.io/name: paxoskv-operator
    app.kubernetes.io/instance: paxoskv-operator
    app.kubernetes.io/component: operator
    app.kubernetes.io/part-of: paxoskv
    app.kubernetes.io/version: 0.3.0
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: paxoskv-operator
      app.kubernetes.io/instance: paxoskv-operator
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: paxoskv-operator
        app.kubernetes.io/instance: paxoskv-operator
        app.kubernetes.io/component: operator
        app.kubernetes.io/part-of: paxoskv
        app.kubernetes.io/version: 0.3.0
    spec:
      serviceAccountName: paxoskv-operator
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: paxoskv/operator:0.3.0
          imagePullPolicy: IfNotPresent
          args:
            - --lease-namespace=paxoskv-system
            - --lease-name=paxoskv-operator
            - --health-port=8081
            - --pod-labels=app.kubernetes.io/name=paxoskv-operator,app.kubernetes.io/instance=paxoskv-operator
          ports:
            - name: metrics
              containerPort: 8081
              protocol: TCP
          startupProbe:
            httpGet:
              path: /healthz
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /healthz
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 160Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
