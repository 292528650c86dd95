# Made by `npm run manifests`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: paxosclusters.paxoskv.dev
  labels:
    servicebinding.io/provisioned-service: 'true'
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
          description: Serving, or the impact on clients and its cause
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Quorum
          type: string
          jsonPath: .status.conditions[?(@.type=="QuorumAvailable")].status
          description: Whether a quorum responds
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
                  description: 'The number of replicas: 1, 3, 5 or 7. These tolerate 0, 1, 2 and 3 failures, respectively. The operator adds or removes one replica at a time.'
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 7
                  x-kubernetes-validations:
                    - rule: self % 2 == 1
                      message: 'must be 1, 3, 5 or 7: an even number tolerates no more failures than the odd number below it'
                  default: 3
                image:
                  description: The container image of the replicas, including its version. A change restarts the pods one at a time, with the leader last.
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
                            message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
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
                      description: The StorageClass of the volumes. If it is not set, the default StorageClass is used. It can be changed until the cluster is bootstrapped.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                    retentionPolicy:
                      description: What happens to volumes that are no longer in use.
                      type: object
                      properties:
                        whenDeleted:
                          description: What happens when the PaxosCluster is deleted. Retain keeps the volumes and the generated Secrets, so a new PaxosCluster with the same name resumes with the same data, id and password.
                          type: string
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                        whenScaled:
                          description: What happens to the volume of a replica that is removed by scaling down.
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
                  description: Resource requests and limits of each replica. Set a memory limit of at least 256Mi. With 1Gi or more, 60% of it is available for data. Without a limit, a replica assumes that it can use all the memory of its node.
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
                              message: 'must be 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi'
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
                              message: 'must be 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi'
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
                              message: 'must be 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi'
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
                              message: 'must be 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi'
                              optionalOldSelf: true
                  x-kubernetes-validations:
                    - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.memory) || !has(self.limits.memory) || !isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory)) || quantity(string(self.requests.memory)).compareTo(quantity(string(self.limits.memory))) <= 0'
                      message: 'must not request more memory than its limit: lower the request or raise the limit'
                    - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.ephemeral__dash__storage) || !has(self.limits.ephemeral__dash__storage) || !isQuantity(string(self.requests.ephemeral__dash__storage)) || !isQuantity(string(self.limits.ephemeral__dash__storage)) || quantity(string(self.requests.ephemeral__dash__storage)).compareTo(quantity(string(self.limits.ephemeral__dash__storage))) <= 0'
                      message: 'must not request more ephemeral-storage than its limit: lower the request or raise the limit'
                    - rule: '!has(self.limits) || !has(self.limits.memory) || !isQuantity(string(self.limits.memory)) || quantity(string(self.limits.memory)).compareTo(quantity(''128Mi'')) >= 0'
                      message: 'must be at least 128Mi: a replica cannot start with less'
                      fieldPath: .limits.memory
                  default:
                    requests:
                      cpu: 100m
                      memory: 256Mi
                scheduling:
                  description: Controls which nodes the pods run on.
                  type: object
                  properties:
                    nodeSelector:
                      description: Labels that a node must have.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: The value to match.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    affinity:
                      description: Affinity of the pods, as in a pod.
                      type: object
                      properties:
                        nodeAffinity:
                          description: Node affinity.
                          type: object
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              description: Required terms.
                              type: object
                              required:
                                - nodeSelectorTerms
                              properties:
                                nodeSelectorTerms:
                                  description: One of these must match.
                                  type: array
                                  minItems: 1
                                  maxItems: 16
                                  x-kubernetes-list-type: atomic
                                  items:
                                    description: Conditions that must all hold.
                                    type: object
                                    properties:
                                      matchExpressions:
                                        description: Conditions on node labels.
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
                                              description: The label key.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: The comparison.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              description: The values to match.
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
                                        description: Conditions on node fields, such as metadata.name.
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
                                              description: The label key.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: The comparison.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              description: The values to match.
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
                              description: Preferred terms.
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
                                    description: The weight.
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                  preference:
                                    description: Conditions that must all hold.
                                    type: object
                                    properties:
                                      matchExpressions:
                                        description: Conditions on node labels.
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
                                              description: The label key.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: The comparison.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              description: The values to match.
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
                                        description: Conditions on node fields, such as metadata.name.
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
                                              description: The label key.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: The comparison.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              description: The values to match.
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
                          description: Pod affinity.
                          type: object
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              description: Required terms.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              items:
                                description: A set of pods and a topology key.
                                type: object
                                required:
                                  - topologyKey
                                properties:
                                  labelSelector:
                                    description: Selects objects by their labels. An empty selector matches all.
                                    type: object
                                    properties:
                                      matchLabels:
                                        description: Required labels.
                                        type: object
                                        maxProperties: 32
                                        additionalProperties:
                                          description: The value to match.
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                              message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                            message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                              description: The label key.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: The comparison.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              description: The values to match.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                    message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                  namespaceSelector:
                                    description: Selects objects by their labels. An empty selector matches all.
                                    type: object
                                    properties:
                                      matchLabels:
                                        description: Required labels.
                                        type: object
                                        maxProperties: 32
                                        additionalProperties:
                                          description: The value to match.
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                              message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                            message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                              description: The label key.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: The comparison.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              description: The values to match.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                    message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                  namespaces:
                                    description: Their namespaces, by default this pod's.
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A namespace.
                                      type: string
                                      maxLength: 253
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                  topologyKey:
                                    description: The node label that defines a topology domain, such as kubernetes.io/hostname.
                                    type: string
                                    maxLength: 317
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                        message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                  matchLabelKeys:
                                    description: Keys of labels whose values must match this pod's.
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                  mismatchLabelKeys:
                                    description: Keys of labels whose values must differ from this pod's.
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                            preferredDuringSchedulingIgnoredDuringExecution:
                              description: Preferred terms.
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
                                    description: The weight.
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                  podAffinityTerm:
                                    description: A set of pods and a topology key.
                                    type: object
                                    required:
                                      - topologyKey
                                    properties:
                                      labelSelector:
                                        description: Selects objects by their labels. An empty selector matches all.
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Required labels.
                                            type: object
                                            maxProperties: 32
                                            additionalProperties:
                                              description: The value to match.
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                  message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                            x-kubernetes-validations:
                                              - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                                message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                                  description: The label key.
                                                  type: string
                                                  maxLength: 317
                                                  x-kubernetes-validations:
                                                    - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                      message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                                operator:
                                                  description: The comparison.
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  description: The values to match.
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    description: A value.
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                        message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                              x-kubernetes-validations:
                                                - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                                  message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                                  fieldPath: .values
                                      namespaceSelector:
                                        description: Selects objects by their labels. An empty selector matches all.
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Required labels.
                                            type: object
                                            maxProperties: 32
                                            additionalProperties:
                                              description: The value to match.
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                  message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                            x-kubernetes-validations:
                                              - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                                message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                                  description: The label key.
                                                  type: string
                                                  maxLength: 317
                                                  x-kubernetes-validations:
                                                    - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                      message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                                operator:
                                                  description: The comparison.
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  description: The values to match.
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    description: A value.
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                        message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                              x-kubernetes-validations:
                                                - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                                  message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                                  fieldPath: .values
                                      namespaces:
                                        description: Their namespaces, by default this pod's.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A namespace.
                                          type: string
                                          maxLength: 253
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                              message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                      topologyKey:
                                        description: The node label that defines a topology domain, such as kubernetes.io/hostname.
                                        type: string
                                        maxLength: 317
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                            message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      matchLabelKeys:
                                        description: Keys of labels whose values must match this pod's.
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A key.
                                          type: string
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                              message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      mismatchLabelKeys:
                                        description: Keys of labels whose values must differ from this pod's.
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A key.
                                          type: string
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                              message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        podAntiAffinity:
                          description: Pod anti-affinity.
                          type: object
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              description: Required terms.
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              items:
                                description: A set of pods and a topology key.
                                type: object
                                required:
                                  - topologyKey
                                properties:
                                  labelSelector:
                                    description: Selects objects by their labels. An empty selector matches all.
                                    type: object
                                    properties:
                                      matchLabels:
                                        description: Required labels.
                                        type: object
                                        maxProperties: 32
                                        additionalProperties:
                                          description: The value to match.
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                              message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                            message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                              description: The label key.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: The comparison.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              description: The values to match.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                    message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                  namespaceSelector:
                                    description: Selects objects by their labels. An empty selector matches all.
                                    type: object
                                    properties:
                                      matchLabels:
                                        description: Required labels.
                                        type: object
                                        maxProperties: 32
                                        additionalProperties:
                                          description: The value to match.
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                              message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                            message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                              description: The label key.
                                              type: string
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                  message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                            operator:
                                              description: The comparison.
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              description: The values to match.
                                              type: array
                                              maxItems: 32
                                              x-kubernetes-list-type: atomic
                                              items:
                                                description: A value.
                                                type: string
                                                maxLength: 63
                                                x-kubernetes-validations:
                                                  - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                    message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                          x-kubernetes-validations:
                                            - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                              message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                              fieldPath: .values
                                  namespaces:
                                    description: Their namespaces, by default this pod's.
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A namespace.
                                      type: string
                                      maxLength: 253
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                  topologyKey:
                                    description: The node label that defines a topology domain, such as kubernetes.io/hostname.
                                    type: string
                                    maxLength: 317
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                        message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                  matchLabelKeys:
                                    description: Keys of labels whose values must match this pod's.
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                  mismatchLabelKeys:
                                    description: Keys of labels whose values must differ from this pod's.
                                    type: array
                                    maxItems: 8
                                    x-kubernetes-list-type: atomic
                                    items:
                                      description: A key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                            preferredDuringSchedulingIgnoredDuringExecution:
                              description: Preferred terms.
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
                                    description: The weight.
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                  podAffinityTerm:
                                    description: A set of pods and a topology key.
                                    type: object
                                    required:
                                      - topologyKey
                                    properties:
                                      labelSelector:
                                        description: Selects objects by their labels. An empty selector matches all.
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Required labels.
                                            type: object
                                            maxProperties: 32
                                            additionalProperties:
                                              description: The value to match.
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                  message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                            x-kubernetes-validations:
                                              - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                                message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                                  description: The label key.
                                                  type: string
                                                  maxLength: 317
                                                  x-kubernetes-validations:
                                                    - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                      message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                                operator:
                                                  description: The comparison.
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  description: The values to match.
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    description: A value.
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                        message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                              x-kubernetes-validations:
                                                - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                                  message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                                  fieldPath: .values
                                      namespaceSelector:
                                        description: Selects objects by their labels. An empty selector matches all.
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Required labels.
                                            type: object
                                            maxProperties: 32
                                            additionalProperties:
                                              description: The value to match.
                                              type: string
                                              maxLength: 63
                                              x-kubernetes-validations:
                                                - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                  message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                            x-kubernetes-validations:
                                              - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                                message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                                  description: The label key.
                                                  type: string
                                                  maxLength: 317
                                                  x-kubernetes-validations:
                                                    - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                                      message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                                operator:
                                                  description: The comparison.
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  description: The values to match.
                                                  type: array
                                                  maxItems: 32
                                                  x-kubernetes-list-type: atomic
                                                  items:
                                                    description: A value.
                                                    type: string
                                                    maxLength: 63
                                                    x-kubernetes-validations:
                                                      - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                                        message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                              x-kubernetes-validations:
                                                - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                                  message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                                  fieldPath: .values
                                      namespaces:
                                        description: Their namespaces, by default this pod's.
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A namespace.
                                          type: string
                                          maxLength: 253
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                              message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                      topologyKey:
                                        description: The node label that defines a topology domain, such as kubernetes.io/hostname.
                                        type: string
                                        maxLength: 317
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                            message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      matchLabelKeys:
                                        description: Keys of labels whose values must match this pod's.
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A key.
                                          type: string
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                              message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                      mismatchLabelKeys:
                                        description: Keys of labels whose values must differ from this pod's.
                                        type: array
                                        maxItems: 8
                                        x-kubernetes-list-type: atomic
                                        items:
                                          description: A key.
                                          type: string
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                              message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                            description: How the value is compared.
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
                            description: The maximum difference in pod count between two domains.
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 7
                          topologyKey:
                            description: The node label that defines a topology domain, such as topology.kubernetes.io/zone.
                            type: string
                            maxLength: 317
                            x-kubernetes-validations:
                              - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                description: Required labels.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to match.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                      description: The label key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: The comparison.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: The values to match.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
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
                            description: Whether the skew calculation honors node affinity.
                            type: string
                            enum:
                              - Honor
                              - Ignore
                          nodeTaintsPolicy:
                            description: Whether the skew calculation honors node taints.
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
                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                  default: {}
                updateStrategy:
                  description: How a new image or other changes are rolled out to the pods.
                  type: object
                  properties:
                    type:
                      description: LeaderLast restarts one pod at a time, with the leader last, and preserves the quorum. OnDelete updates a pod only when you delete it.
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
                  description: Whether all pods are stopped. Volumes, Secrets and Services are kept, so the cluster resumes with all its data.
                  type: boolean
                podDisruptionBudget:
                  description: The PodDisruptionBudget, which preserves a quorum while nodes are drained.
                  type: object
                  properties:
                    enabled:
                      description: Whether the operator creates a PodDisruptionBudget.
                      type: boolean
                      default: true
                  default:
                    enabled: true
                service:
                  description: The Service for clients. It routes to all ready replicas, each of which accepts any request.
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
                        description: A label value.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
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
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
                    nodePorts:
                      description: The node ports. By default, Kubernetes assigns them.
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
                      description: Local preserves client IP addresses.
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
                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    loadBalancerSourceRanges:
                      description: The client IP ranges that the load balancer allows.
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        description: A CIDR range.
                        type: string
                        maxLength: 43
                        x-kubernetes-validations:
                          - rule: isCIDR(self)
                            message: must be a CIDR range, such as 10.0.0.0/8 or fd00::/8
                    external:
                      description: The address at which clients outside Kubernetes reach this Service, through a load balancer or NAT. Replicas announce it to Redis Cluster clients, so a change can trigger a rolling restart.
                      type: object
                      required:
                        - host
                      properties:
                        host:
                          description: A DNS name or an IP address. It is added to the certificate that the operator or cert-manager issues.
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)$')
                              message: must be a DNS name in lower case or an IP address, without a port, such as kv.example.com
                        redisPort:
                          description: The external port for 6379. Defaults to 6379, or to nodePorts.redis for the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        clusterPort:
                          description: The external port for 5379. Defaults to 5379, or to nodePorts.cluster for the type NodePort.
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
                  description: Settings of the Service <name>-leader, which always exists. It routes to the leader, where writes are fastest.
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
                        description: A label value.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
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
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
                    nodePorts:
                      description: The node ports. By default, Kubernetes assigns them.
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
                      description: Local preserves client IP addresses.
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
                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    loadBalancerSourceRanges:
                      description: The client IP ranges that the load balancer allows.
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        description: A CIDR range.
                        type: string
                        maxLength: 43
                        x-kubernetes-validations:
                          - rule: isCIDR(self)
                            message: must be a CIDR range, such as 10.0.0.0/8 or fd00::/8
                    external:
                      description: The address at which clients outside Kubernetes reach this Service, through a load balancer or NAT. Replicas announce it to Redis Cluster clients, so a change can trigger a rolling restart.
                      type: object
                      required:
                        - host
                      properties:
                        host:
                          description: A DNS name or an IP address. It is added to the certificate that the operator or cert-manager issues.
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)$')
                              message: must be a DNS name in lower case or an IP address, without a port, such as kv.example.com
                        redisPort:
                          description: The external port for 6379. Defaults to 6379, or to nodePorts.redis for the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        clusterPort:
                          description: The external port for 5379. Defaults to 5379, or to nodePorts.cluster for the type NodePort.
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
                  description: Creates the Service <name>-read. It routes to the ready followers, or to the leader if no follower is ready. Reads from followers are also linearizable.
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
                        description: A label value.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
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
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
                    nodePorts:
                      description: The node ports. By default, Kubernetes assigns them.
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
                      description: Local preserves client IP addresses.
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
                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                    loadBalancerSourceRanges:
                      description: The client IP ranges that the load balancer allows.
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        description: A CIDR range.
                        type: string
                        maxLength: 43
                        x-kubernetes-validations:
                          - rule: isCIDR(self)
                            message: must be a CIDR range, such as 10.0.0.0/8 or fd00::/8
                    external:
                      description: The address at which clients outside Kubernetes reach this Service, through a load balancer or NAT. Replicas announce it to Redis Cluster clients, so a change can trigger a rolling restart.
                      type: object
                      required:
                        - host
                      properties:
                        host:
                          description: A DNS name or an IP address. It is added to the certificate that the operator or cert-manager issues.
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)$')
                              message: must be a DNS name in lower case or an IP address, without a port, such as kv.example.com
                        redisPort:
                          description: The external port for 6379. Defaults to 6379, or to nodePorts.redis for the type NodePort.
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 65535
                        clusterPort:
                          description: The external port for 5379. Defaults to 5379, or to nodePorts.cluster for the type NodePort.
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
                  description: Opens port 26379 on the client Service, for applications that are configured for Redis Sentinel. A change restarts the pods one at a time. Requires release 0.3.0 or later.
                  type: object
                  properties:
                    masterName:
                      description: The master name that clients ask for.
                      type: string
                      maxLength: 128
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[-A-Za-z0-9_.:]+$')
                          message: must consist of letters, digits, dots, colons, hyphens and underscores
                      default: mymaster
                    secretName:
                      description: A Secret in the same namespace whose key "password" contains the password for Sentinel clients. By default, the port needs no password. It exposes no data.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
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
                      description: Labels of that object, which Prometheus uses to select it.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: A label value.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
                    interval:
                      description: How often Prometheus scrapes the metrics.
                      type: string
                      maxLength: 8
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[1-9][0-9]{0,4}(s|m)$')
                          message: must be a duration in seconds or minutes, such as 30s or 1m
                      default: 30s
                  default:
                    monitor: None
                    interval: 30s
                networkPolicy:
                  description: Restricts connections to the replicas. The network plugin must enforce NetworkPolicies.
                  type: object
                  properties:
                    enabled:
                      description: Whether the operator creates a NetworkPolicy. It opens the peer ports to replicas, and the admin port to the operator and monitors.
                      type: boolean
                      default: true
                    clients:
                      description: Which peers may reach the client ports, as in a NetworkPolicy. By default, all may. An empty list denies all.
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      items:
                        description: Pods selected by label, or an IP range.
                        type: object
                        properties:
                          podSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Required labels.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to match.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                      description: The label key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: The comparison.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: The values to match.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          namespaceSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Required labels.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to match.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                      description: The label key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: The comparison.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: The values to match.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          ipBlock:
                            description: An IP range.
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
                                    message: must be a CIDR range, such as 10.0.0.0/8 or fd00::/8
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
                                      message: must be a CIDR range, such as 10.0.0.0/8 or fd00::/8
                        x-kubernetes-validations:
                          - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                            message: must have either an ipBlock, or a podSelector, a namespaceSelector or both
                    monitors:
                      description: Which peers may read metrics from the admin port, besides the operator. By default, pods of any namespace whose label app.kubernetes.io/name is prometheus, prometheus-agent, vmagent, alloy or alloy-metrics.
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      items:
                        description: Pods selected by label, or an IP range.
                        type: object
                        properties:
                          podSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Required labels.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to match.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                      description: The label key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: The comparison.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: The values to match.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          namespaceSelector:
                            description: Selects objects by their labels. An empty selector matches all.
                            type: object
                            properties:
                              matchLabels:
                                description: Required labels.
                                type: object
                                maxProperties: 32
                                additionalProperties:
                                  description: The value to match.
                                  type: string
                                  maxLength: 63
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                      message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                    message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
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
                                      description: The label key.
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                                          message: must be a label key of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                                    operator:
                                      description: The comparison.
                                      type: string
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      description: The values to match.
                                      type: array
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        description: A value.
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: must be set with In and NotIn, and absent with Exists and DoesNotExist
                                      fieldPath: .values
                          ipBlock:
                            description: An IP range.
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
                                    message: must be a CIDR range, such as 10.0.0.0/8 or fd00::/8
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
                                      message: must be a CIDR range, such as 10.0.0.0/8 or fd00::/8
                        x-kubernetes-validations:
                          - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                            message: must have either an ipBlock, or a podSelector, a namespaceSelector or both
                  default:
                    enabled: true
                auth:
                  description: Password authentication for clients.
                  type: object
                  properties:
                    enabled:
                      description: Whether clients need a password.
                      type: boolean
                      default: true
                    secretName:
                      description: A Secret in the same namespace whose key "password" contains one or two passwords, one per line. By default, the operator creates <name>-auth with a random password.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                  x-kubernetes-validations:
                    - rule: self.enabled || !has(self.secretName)
                      message: 'must be absent while auth is not enabled: remove it, or set auth.enabled to true'
                      fieldPath: .secretName
                  default:
                    enabled: true
                users:
                  description: ACL users with their own passwords and permissions. Removing a user from this list deletes the user and its generated Secret.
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
                        description: The user name that clients send with AUTH.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                            message: must consist of lower-case letters, digits and dashes between them
                          - rule: self != 'default'
                            message: must not be default, which is the user of spec.auth
                      rules:
                        description: The user's ACL rules, as in ACL SETUSER, such as "~orders:* +@all -@dangerous".
                        type: string
                        maxLength: 4096
                        x-kubernetes-validations:
                          - rule: '!self.matches(r''(^|\s)([<>#!]|nopass)'')'
                            message: 'must not contain password rules: passwords belong in the user''s Secret'
                      secretName:
                        description: A Secret in the same namespace whose key "password" contains one password per line. By default, the operator creates <name>-user-<user> with a random password.
                        type: string
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                tls:
                  description: Enables TLS on all ports. To enable or disable TLS on an existing cluster, set allowPlaintext first.
                  type: object
                  properties:
                    managed:
                      description: Whether the operator issues and renews the certificate, using its own CA. Clients find ca.crt in the binding Secret.
                      type: boolean
                    secretName:
                      description: A Secret in the same namespace with tls.crt, tls.key and ca.crt. The certificate must be valid for *.<name>-peers.<namespace>.svc and the Services, and allow both server and client authentication.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                    certManager:
                      description: Uses cert-manager to issue the certificate into the Secret <name>-tls.
                      type: object
                      required:
                        - issuerRef
                      properties:
                        issuerRef:
                          description: The issuer of the certificate. It must provide ca.crt.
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
                                  message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                            kind:
                              description: Its kind.
                              type: string
                              enum:
                                - Issuer
                                - ClusterIssuer
                              default: Issuer
                            group:
                              description: The API group of the issuer.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                  message: must be an API group such as cert-manager.io
                              default: cert-manager.io
                    allowPlaintext:
                      description: Whether all ports also accept plaintext connections, so that clients can switch to TLS gradually. Requires release 0.3.0 or later.
                      type: boolean
                    clientAuthoritySecretName:
                      description: A Secret with ca.crt. If it is set, clients must present a certificate signed by this CA.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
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
                        description: A label value.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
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
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
                pod:
                  description: Additions to the pods. A change restarts them one at a time.
                  type: object
                  properties:
                    labels:
                      description: Additional labels.
                      type: object
                      maxProperties: 32
                      additionalProperties:
                        description: A label value.
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                            message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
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
                          message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                        - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                          message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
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
                  description: Sidecars, volumes and other settings of the replicas' pods. A change restarts the pods one at a time.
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
                            description: A label value.
                            type: string
                            maxLength: 63
                            x-kubernetes-validations:
                              - rule: self.matches(r'^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$')
                                message: must be a label value of letters, digits, "-", "_" and "." that starts and ends with a letter or digit
                          x-kubernetes-validations:
                            - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*[/])?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                              message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                            - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                              message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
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
                              message: must have keys of at most 63 letters, digits, "-", "_" and "." after an optional domain, such as example.com/team
                            - rule: self.all(key, !key.startsWith('app.kubernetes.io/') && !key.startsWith('paxoskv.dev/'))
                              message: 'must not use the reserved prefixes app.kubernetes.io/ and paxoskv.dev/: use your own domain, such as example.com/team'
                    spec:
                      description: A partial pod spec. Containers, init containers and volumes are added, securityContext is merged, and other fields override the operator's. Settings that would break a replica are rejected.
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
                            description: A sidecar, or additions to the container "node", which runs the replica.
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
                                    message: 'must not be prepare: the operator uses this container name'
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
                                          message: 'must not be redis or peer or http or admin or cluster: the Services use these port names'
                                    containerPort:
                                      description: As in a pod.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                      x-kubernetes-validations:
                                        - rule: '!(self in [6379,7379,8379,9379,5379])'
                                          message: 'must not be 6379 or 7379 or 8379 or 9379 or 5379: the replica uses these ports'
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
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .command
                              - rule: self.name != 'node' || !has(self.args)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .args
                              - rule: self.name != 'node' || !has(self.workingDir)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .workingDir
                              - rule: self.name != 'node' || !has(self.restartPolicy)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .restartPolicy
                              - rule: self.name != 'node' || !has(self.ports)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .ports
                              - rule: self.name != 'node' || !has(self.resources)
                                message: 'must be absent in the container node: set spec.resources'
                                fieldPath: .resources
                              - rule: self.name != 'node' || !has(self.securityContext)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .securityContext
                              - rule: self.name != 'node' || !has(self.lifecycle)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .lifecycle
                              - rule: self.name != 'node' || !has(self.startupProbe)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .startupProbe
                              - rule: self.name != 'node' || !has(self.livenessProbe)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .livenessProbe
                              - rule: self.name != 'node' || !has(self.readinessProbe)
                                message: 'must be absent in the container node: the operator manages this field'
                                fieldPath: .readinessProbe
                              - rule: self.name != 'node' || !has(self.env) || self.env.all(each, each.name != 'POD_NAME' && !each.name.startsWith('PAXOSCTL_'))
                                message: 'must not have POD_NAME or names that begin with PAXOSCTL_ in the container node: the operator sets them'
                                fieldPath: .env
                              - rule: self.name != 'node' || !has(self.volumeMounts) || self.volumeMounts.all(each, !each.mountPath.matches(r'^[/]*((data|opt[/]paxoskv|(var[/])?run[/]paxoskv)([/].*)?|(var[/])?run|opt|usr([/]local([/]bin)?)?)?[/]*$'))
                                message: 'must not hide /data, /opt/paxoskv, /run/paxoskv or /usr/local/bin in the container node: choose a path such as /mnt/extra'
                                fieldPath: .volumeMounts
                        initContainers:
                          description: These run before the operator's init container.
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
                                    message: 'must not be node or prepare: the operator uses these container names'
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
                                          message: 'must not be redis or peer or http or admin or cluster: the Services use these port names'
                                    containerPort:
                                      description: As in a pod.
                                      type: integer
                                      format: int32
                                      minimum: 1
                                      maximum: 65535
                                      x-kubernetes-validations:
                                        - rule: '!(self in [6379,7379,8379,9379,5379])'
                                          message: 'must not be 6379 or 7379 or 8379 or 9379 or 5379: the replica uses these ports'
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
                                    message: 'must not be data or orders or cluster-secret or auth or tls or client-authority: the operator uses these volume names'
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
                          description: The time that a replica has to shut down gracefully.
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
                              message: 'must not be Default: replicas find each other through the cluster DNS'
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
                          message: 'must be absent: all replicas use the same ports; use spec.service for external clients'
                          fieldPath: .hostNetwork
                        - rule: '!has(self.hostname)'
                          message: 'must be absent: replicas find each other by the names of their pods'
                          fieldPath: .hostname
                        - rule: '!has(self.subdomain)'
                          message: 'must be absent: replicas find each other by the names of their pods'
                          fieldPath: .subdomain
                        - rule: '!has(self.nodeName)'
                          message: 'must be absent: all replicas would run on one node; set nodeSelector or affinity'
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
                      description: The size limit for all keys and values, counting 112 bytes of overhead per key. Above it, the cluster evicts keys if an eviction policy allows that. Otherwise it rejects writes but still accepts deletes. The memory limit also implies a quota, and the lower of the two applies. While this field is set, CONFIG SET cannot change maxmemory. It can be at most a third of storage.size.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0
                          message: must be a quantity, such as 10Gi
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''1Mi'')) >= 0'
                          message: 'must be at least 1Mi: to derive the quota from the memory limit, omit the field'
                    leaseReads:
                      description: Whether the leader serves reads under a lease. This is faster, but reads can be stale if a clock's rate is off by 20% or a machine freezes.
                      type: boolean
                      default: false
                  default:
                    leaseReads: false
                databases:
                  description: The numbered databases, with their quotas and eviction policies. A change does not restart the pods. CONFIG SET cannot override these settings. Requires release 0.3.0 or later.
                  type: object
                  properties:
                    count:
                      description: The number of databases. A new cluster has 16. Removing the field keeps the current number.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1024
                    evictionPolicy:
                      description: Which keys are evicted when a quota is reached, in databases that have no policy of their own. With the default, noeviction, writes are rejected instead.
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
                      description: The number of keys sampled to choose one for eviction. The default is 5.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 64
                    overrides:
                      description: Quotas and eviction policies of individual databases.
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
                            description: The database number, as in SELECT.
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 1023
                          quota:
                            description: The size limit for the keys and values of this database. The cluster's data quota also applies.
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0
                                message: must be a quantity, such as 10Gi
                              - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                                message: 'must be at least 1Ki: for no quota, omit the field'
                          evictionPolicy:
                            description: Which keys of this database are evicted when a quota is reached.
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
                  description: Scheduled backups and a log archive, for point-in-time recovery to any time since the oldest backup. A change does not restart the replicas. The files are kept if you remove this field or delete the cluster.
                  type: object
                  required:
                    - destination
                  properties:
                    destination:
                      description: Where backups and the log are stored.
                      type: object
                      properties:
                        s3:
                          description: A bucket in Amazon S3 or on an S3-compatible server.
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
                              description: The key prefix in the bucket.
                              type: string
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\w[-\w.]*([/]\w[-\w.]*)*$')
                                  message: must be a relative path such as shop/demo, whose segments consist of letters, digits, "_", "-" and "." and do not start with "." or "-"
                            endpoint:
                              description: The URL of the server. Defaults to Amazon S3 in the given region.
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
                              description: Whether requests name the bucket in the path or in the host name. Defaults to Path if endpoint is set, and to Virtual otherwise.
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
                                  message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                            serviceAccountName:
                              description: 'An alternative to access keys: a ServiceAccount that has a role through EKS Pod Identity or IAM roles for service accounts. Without a role, the pod uses its node''s instance profile.'
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                            authoritySecretName:
                              description: A Secret with ca.crt, if the server's certificate is signed by a private CA.
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                            encryption:
                              description: Server-side encryption of new files. Defaults to the bucket's setting. A restore ignores it, because S3 decrypts automatically.
                              type: object
                              required:
                                - type
                              properties:
                                type:
                                  description: AES256 uses S3-managed keys, and aws:kms uses a KMS key.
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
                              description: An HTTP proxy for requests to S3 and AWS STS.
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
                                  description: 'An alternative to url: a Secret whose key "url" contains the URL with a user name and password.'
                                  type: string
                                  maxLength: 253
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                      message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                noProxy:
                                  description: Comma-separated domains and addresses that bypass the proxy, as in NO_PROXY.
                                  type: string
                                  maxLength: 4096
                              x-kubernetes-validations:
                                - rule: has(self.url) != has(self.secretName)
                                  message: must have either url or secretName
                          x-kubernetes-validations:
                            - rule: has(self.secretName) != has(self.serviceAccountName)
                              message: must have either secretName or serviceAccountName
                        volume:
                          description: An existing volume. The operator never changes or deletes its claim.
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
                                  message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                            path:
                              description: The directory on the volume.
                              type: string
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: self.matches(r'^\w[-\w.]*([/]\w[-\w.]*)*$')
                                  message: must be a relative path such as shop/demo, whose segments consist of letters, digits, "_", "-" and "." and do not start with "." or "-"
                      x-kubernetes-validations:
                        - rule: has(self.s3) != has(self.volume)
                          message: must have either s3 or volume
                    schedule:
                      description: The backup schedule in cron format, in UTC. The first backup starts immediately. If the schedule is invalid, the BackupsReady condition reports it and the previous schedule stays in effect.
                      type: string
                      maxLength: 128
                      x-kubernetes-validations:
                        - rule: self.matches(r'^\s*(@\w+|\S+(\s+\S+){4,6})\s*$')
                          message: 'must be @hourly, @daily, @weekly, @monthly or five cron fields: minute, hour, day, month and day of the week, such as "30 2 * * *"'
                      default: '@daily'
                    keep:
                      description: The number of backups to keep. Older backups are deleted with their part of the log.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1000
                      default: 7
                    keepDays:
                      description: Also keeps the files needed to restore any point in time within this many days.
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
                                  message: 'must be 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi'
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
                                  message: 'must be 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi'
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
                                  message: 'must be 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi'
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
                                  message: 'must be 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi'
                                  optionalOldSelf: true
                      x-kubernetes-validations:
                        - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.memory) || !has(self.limits.memory) || !isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory)) || quantity(string(self.requests.memory)).compareTo(quantity(string(self.limits.memory))) <= 0'
                          message: 'must not request more memory than its limit: lower the request or raise the limit'
                        - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.ephemeral__dash__storage) || !has(self.limits.ephemeral__dash__storage) || !isQuantity(string(self.requests.ephemeral__dash__storage)) || !isQuantity(string(self.limits.ephemeral__dash__storage)) || quantity(string(self.requests.ephemeral__dash__storage)).compareTo(quantity(string(self.limits.ephemeral__dash__storage))) <= 0'
                          message: 'must not request more ephemeral-storage than its limit: lower the request or raise the limit'
                        - rule: '!has(self.limits) || !has(self.limits.memory) || !isQuantity(string(self.limits.memory)) || quantity(string(self.limits.memory)).compareTo(quantity(''128Mi'')) >= 0'
                          message: 'must be at least 128Mi: a replica cannot start with less'
                          fieldPath: .limits.memory
                      default:
                        requests:
                          cpu: 50m
                          memory: 256Mi
                bootstrap:
                  description: The initial data of a new cluster, which is empty by default. It has no effect once the cluster has data.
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
                              description: A bucket in Amazon S3 or on an S3-compatible server.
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
                                  description: The key prefix in the bucket.
                                  type: string
                                  maxLength: 512
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^\w[-\w.]*([/]\w[-\w.]*)*$')
                                      message: must be a relative path such as shop/demo, whose segments consist of letters, digits, "_", "-" and "." and do not start with "." or "-"
                                endpoint:
                                  description: The URL of the server. Defaults to Amazon S3 in the given region.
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
                                  description: Whether requests name the bucket in the path or in the host name. Defaults to Path if endpoint is set, and to Virtual otherwise.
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
                                      message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                serviceAccountName:
                                  description: 'An alternative to access keys: a ServiceAccount that has a role through EKS Pod Identity or IAM roles for service accounts. Without a role, the pod uses its node''s instance profile.'
                                  type: string
                                  maxLength: 253
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                      message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                authoritySecretName:
                                  description: A Secret with ca.crt, if the server's certificate is signed by a private CA.
                                  type: string
                                  maxLength: 253
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                      message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                encryption:
                                  description: Server-side encryption of new files. Defaults to the bucket's setting. A restore ignores it, because S3 decrypts automatically.
                                  type: object
                                  required:
                                    - type
                                  properties:
                                    type:
                                      description: AES256 uses S3-managed keys, and aws:kms uses a KMS key.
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
                                  description: An HTTP proxy for requests to S3 and AWS STS.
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
                                      description: 'An alternative to url: a Secret whose key "url" contains the URL with a user name and password.'
                                      type: string
                                      maxLength: 253
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                          message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                    noProxy:
                                      description: Comma-separated domains and addresses that bypass the proxy, as in NO_PROXY.
                                      type: string
                                      maxLength: 4096
                                  x-kubernetes-validations:
                                    - rule: has(self.url) != has(self.secretName)
                                      message: must have either url or secretName
                              x-kubernetes-validations:
                                - rule: has(self.secretName) != has(self.serviceAccountName)
                                  message: must have either secretName or serviceAccountName
                            volume:
                              description: An existing volume. The operator never changes or deletes its claim.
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
                                      message: must be an object name of lower-case letters, digits, "-" and ".", such as my-secret
                                path:
                                  description: The directory on the volume.
                                  type: string
                                  maxLength: 512
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^\w[-\w.]*([/]\w[-\w.]*)*$')
                                      message: must be a relative path such as shop/demo, whose segments consist of letters, digits, "_", "-" and "." and do not start with "." or "-"
                          x-kubernetes-validations:
                            - rule: has(self.s3) != has(self.volume)
                              message: must have either s3 or volume
                        time:
                          description: The point in time to restore, such as 2026-11-21T16:53:00Z. Defaults to the end of the archive.
                          type: string
                          format: date-time
                          maxLength: 40
                        backup:
                          description: The name of the backup to restore, as an alternative to time.
                          type: string
                          maxLength: 128
                          x-kubernetes-validations:
                            - rule: self.matches(r'^\w[-\w.:]*$')
                              message: must be the name of a backup, as in status.backup.lastBackup.name
                        clusterId:
                          description: The status.clusterId of that cluster, if the source contains archives of several clusters.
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
                  message: 'must be empty while auth is not enabled, since every client then has full access: set auth.enabled to true'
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
                  description: 'The REASON column: Serving, or a comma-separated list of the impact on clients and its causes.'
                  type: string
                  maxLength: 1024
                message:
                  description: A human-readable explanation of `reason`.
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
                        description: A machine-readable reason.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: A human-readable message.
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
                  description: The recovery from a lost quorum, if you requested one.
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
                      description: The surviving pods that the request lists.
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        description: The name of a pod.
                        type: string
                        maxLength: 253
                    done:
                      description: Whether the new cluster has responded.
                      type: boolean
                    startedAt:
                      description: When the recovery started.
                      type: string
                      format: date-time
                      maxLength: 40
                refusedRecovery:
                  description: The last recovery request that the operator rejected. It has no effect until the annotation changes.
                  type: object
                  required:
                    - request
                    - message
                  properties:
                    request:
                      description: The annotation's value, possibly truncated.
                      type: string
                      maxLength: 1025
                    message:
                      description: A human-readable message.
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
                  description: The leader's pod.
                  type: string
                  maxLength: 253
                members:
                  description: All members, both voters and learners.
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
                        description: The Leader and Voters vote. A Learner receives all data but does not vote yet.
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
                  description: The cluster's resource usage. The operator updates the figures when one changes by 10%, at most twice a minute. Requires release 0.3.0 or later.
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
                      description: The memory usage of the replica with the least free memory.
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
                      description: The human-readable data size, such as 120Mi.
                      type: string
                      maxLength: 32
                    memory:
                      description: Human-readable memory usage and limit, such as 310Mi/1Gi.
                      type: string
                      maxLength: 32
                    disk:
                      description: Human-readable disk usage and capacity, such as 1.2Gi/10Gi.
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
                    description: The most recent container failure in a pod.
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
                        description: When the container terminated.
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
                      description: Why the settings are not in effect.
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
                        description: Whether the user's rules and password are in effect.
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
                      description: The id of the CA, if tls.managed is set.
                      type: string
                      maxLength: 64
                    authorityExpiresAt:
                      description: When the CA certificate expires.
                      type: string
                      format: date-time
                      maxLength: 40
                backup:
                  description: The archive, as the archiver last reported it.
                  type: object
                  properties:
                    destination:
                      description: The URL of the archive, or its directory in the archiver's pod.
                      type: string
                      maxLength: 1024
                    backups:
                      description: The number of backups.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                    lastBackup:
                      description: The newest backup that was written and verified.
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
                          description: The point in time that it captures.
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
                          description: The bytes processed in this phase, as of the last step.
                          type: integer
                          format: int64
                          minimum: 0
                          maximum: 9007199254740991
                    restorableFrom:
                      description: Any point in time from this one to restorableUntil can be restored.
                      type: string
                      format: date-time
                      maxLength: 40
                    restorableUntil:
                      description: The latest point in time known to be restorable. The archive may be up to five minutes ahead.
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
                      description: The last backup requested with the annotation paxoskv.dev/backup.
                      type: object
                      required:
                        - id
                        - phase
                      properties:
                        id:
                          description: The annotation's value, possibly truncated.
                          type: string
                          maxLength: 64
                        phase:
                          description: The state of the request. A failed backup is retried.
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
                          description: A human-readable message.
                          type: string
                          maxLength: 1024
                restore:
                  description: The restore requested in spec.bootstrap.recovery.
                  type: object
                  required:
                    - phase
                    - message
                  properties:
                    phase:
                      description: A failed restore is retried. Skipped means that the volumes already held a cluster.
                      type: string
                      enum:
                        - Running
                        - Failed
                        - Completed
                        - Skipped
                    message:
                      description: A human-readable message.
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
              message: must have at most 40 characters in metadata.name, which is the prefix of pod and Service names
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: must have only lower-case letters, digits and "-" in metadata.name, and begin with a letter, such as my-cluster
            - rule: '!has(oldSelf.status) || !(has(oldSelf.status.bootstrap) || has(oldSelf.status.clusterId)) || (has(self.spec.storage.storageClassName) ? self.spec.storage.storageClassName : '''') == (has(oldSelf.spec.storage.storageClassName) ? oldSelf.spec.storage.storageClassName : '''')'
              message: 'must not change after the cluster is bootstrapped: to use another class, restore a backup into a new PaxosCluster'
              fieldPath: .spec.storage.storageClassName
