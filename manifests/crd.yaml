# Made by `npm run manifests`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: paxosclusters.paxoskv.dev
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
          jsonPath: .status.conditions[?(@.type=="Available")].reason
          description: Why clients are served or not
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
                      message: must be an image with a tag or a digest, such as paxoskv/node:0.1.0
                    - rule: '!self.endsWith('':latest'')'
                      message: 'must name a version, such as paxoskv/node:0.1.0: with "latest", pods of one cluster can run different releases'
                  default: paxoskv/node:0.1.0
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
                      description: The StorageClass of the volumes, by default the default class of Kubernetes. It cannot change.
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
                    - rule: '(has(self.storageClassName) ? self.storageClassName : '''') == (has(oldSelf.storageClassName) ? oldSelf.storageClassName : '''')'
                      message: 'must not change: to use another class, restore a backup into a new PaxosCluster'
                      fieldPath: .storageClassName
                  default:
                    size: 10Gi
                    retentionPolicy:
                      whenDeleted: Retain
                      whenScaled: Delete
                resources:
                  description: Requests and limits of each replica, as in a container.
                  type: object
                  properties:
                    requests:
                      description: Reserved resources.
                      type: object
                      properties:
                        cpu:
                          description: CPUs, such as 2 or 500m.
                          anyOf:
                            - type: integer
                            - type: string
                          x-kubernetes-int-or-string: true
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                              message: must be a quantity, such as 2, 500m or 1Gi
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
                    limits:
                      description: Upper limits.
                      type: object
                      properties:
                        cpu:
                          description: CPUs, such as 2 or 500m.
                          anyOf:
                            - type: integer
                            - type: string
                          x-kubernetes-int-or-string: true
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                              message: must be a quantity, such as 2, 500m or 1Gi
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
                  x-kubernetes-validations:
                    - rule: '!has(self.requests) || !has(self.limits) || !has(self.requests.cpu) || !has(self.limits.cpu) || !isQuantity(string(self.requests.cpu)) || !isQuantity(string(self.limits.cpu)) || quantity(string(self.requests.cpu)).compareTo(quantity(string(self.limits.cpu))) <= 0'
                      message: 'must not request more cpu than its limit: lower the request or raise the limit'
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
                  default:
                    type: ClusterIP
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
                  description: Makes all ports accept only TLS. An existing cluster cannot add or remove it.
                  type: object
                  properties:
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
                    clientAuthoritySecretName:
                      description: A Secret with ca.crt. Clients must present a certificate from this authority. By default, they present none.
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          message: must be the name of an object, with lower-case letters, digits, "-" and ".", such as my-secret
                  x-kubernetes-validations:
                    - rule: has(self.secretName) != has(self.certManager)
                      message: must have either secretName or certManager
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
                engine:
                  description: The replicas' settings. A change restarts the pods one at a time.
                  type: object
                  properties:
                    dataQuota:
                      description: The limit for all keys and values, with 112 bytes added for each key. Above it, the cluster refuses writes and still accepts deletes. At most a third of storage.size. By default, there is no quota.
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0
                          message: must be a quantity, such as 10Gi
                        - rule: '!isQuantity(self) || quantity(self).compareTo(quantity(''1Mi'')) >= 0'
                          message: 'must be at least 1Mi: for no quota, omit the field'
                    leaseReads:
                      description: Whether the leader answers reads by a lease. This is faster, but reads can be stale if a clock runs wrong by a fifth or a machine freezes.
                      type: boolean
                      default: false
                  default:
                    leaseReads: false
              x-kubernetes-validations:
                - rule: '!has(self.engine.dataQuota) || !isQuantity(self.engine.dataQuota) || !isQuantity(self.storage.size) || quantity(self.engine.dataQuota).add(quantity(self.engine.dataQuota)).add(quantity(self.engine.dataQuota)).compareTo(quantity(self.storage.size)) <= 0'
                  message: 'must be at most a third of storage.size, since a volume holds the log and up to two snapshots: lower the quota or enlarge the volume'
                  fieldPath: .engine.dataQuota
                - rule: self.auth.enabled || !has(self.users) || size(self.users) == 0
                  message: 'must be empty while auth is not enabled, since everybody may do everything then: set auth.enabled to true'
                  fieldPath: .users
                - rule: has(self.tls) == has(oldSelf.tls)
                  message: 'must not be added or removed, since replicas with and without TLS cannot connect to each other: restore a backup into a new PaxosCluster'
                  fieldPath: .tls
              default:
                replicas: 3
                image: paxoskv/node:0.1.0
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
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 40
              message: must have at most 40 characters in metadata.name, since names of pods and Services begin with it
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: must have only lower-case letters, digits and "-" in metadata.name, and begin with a letter, such as my-cluster
