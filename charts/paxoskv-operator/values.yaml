# `npm run generate` copies the comments with two dashes to README.md.

image:
  # -- Registry host. If it is empty, the container runtime's default registry is used.
  registry: ''
  # -- Repository of the image.
  repository: paxoskv/operator
  # -- Tag of the image. By default, the chart's `appVersion`.
  tag: ''
  # -- Digest of the image, `sha256:…`. Overrides the tag.
  digest: ''
  # -- When nodes pull the image.
  pullPolicy: IfNotPresent
# -- Secrets with credentials for image registries: `[{name: registry}]`.
imagePullSecrets: []

# -- Replaces the chart's name in object names and in the label `app.kubernetes.io/name`.
nameOverride: ''
# -- Replaces the release and chart name in object names.
fullnameOverride: ''
# -- Labels of all objects.
commonLabels: {}
# -- Annotations of all objects.
commonAnnotations: {}

# -- Number of operator pods. Only one is active, and a standby takes over if the active pod's node fails.
# Clusters keep serving while no operator is running.
replicas: 2
# -- Namespaces to manage, which must exist. The operator gets a Role in each. If the list is empty, the
# operator gets a ClusterRole and manages all namespaces.
watchNamespaces: []

# -- Base URL of the pages in `docs/`, such as `https://example.com/paxoskv/docs`, for links in alerts,
# dashboards, conditions and events. If it is empty, they refer to the pages by file name. In a published
# chart, the default is the site of the manual.
documentation: ''

leaderElection:
  # -- Name of the Lease that the active pod holds. By default, the Deployment's name. If two Helm releases
  # manage the same namespaces, install them in the same namespace with the same Lease name. Otherwise, both
  # operators are active at once.
  leaseName: ''

crds:
  # -- Whether the chart installs and upgrades the PaxosCluster CRD.
  create: true
  # -- Whether the CRD is kept after `helm uninstall`. Deleting it deletes all clusters.
  keep: true

rbac:
  # -- Whether the chart creates Roles and bindings.
  create: true
  # -- Whether the ClusterRoles `view`, `edit` and `admin` include PaxosClusters.
  aggregateClusterRoles: true
  # -- Whether a ClusterRole lets the operator list Nodes and get and patch PersistentVolumes, which it needs
  # to replace members. The default is true, unless `watchNamespaces` is set.
  replaceMembers: null
  # -- Whether the operator may watch Nodes and write EndpointSlices, so that a node without a gateway refuses
  # connections instead of letting them hang. The default is true, unless `watchNamespaces` is set.
  refuseWithoutGateway: null

serviceAccount:
  # -- Whether the chart creates the ServiceAccount.
  create: true
  # -- Name of the ServiceAccount. By default, the Deployment's name, or `default` with `create: false`.
  name: ''
  # -- Annotations of the ServiceAccount.
  annotations: {}

# -- Requests and limits of the pods.
resources:
  requests:
    cpu: 50m
    memory: 160Mi
  limits:
    memory: 256Mi
# -- If false, the pods run in their own user namespaces.
hostUsers: true
# -- Labels that a node must have, in addition to `kubernetes.io/os: linux`.
nodeSelector: {}
# -- Taints that the pods tolerate.
tolerations: []
# -- Affinity of the pods.
affinity: {}
# -- How the pods spread over nodes and zones. If the list is empty, they run on different nodes if there are
# several, and preferably in different zones.
topologySpreadConstraints: []
# -- PriorityClass of the pods.
priorityClassName: ''
# -- Annotations of the pods.
podAnnotations: {}
# -- Labels of the pods.
podLabels: {}
# -- Update strategy of the Deployment.
updateStrategy:
  type: RollingUpdate
# -- How long Kubernetes waits for a pod to stop, in seconds.
terminationGracePeriodSeconds: 30
# -- Security context of the pods, for the Pod Security Standard `restricted`. The pods run as the image's
# user, 65532, or as the user that OpenShift assigns.
podSecurityContext:
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault
# -- Security context of the container, for the Pod Security Standard `restricted`, with a read-only root file
# system.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
# -- Additional environment variables. `HTTPS_PROXY` and `NO_PROXY` have an effect only if
# `KUBERNETES_SERVICE_HOST` is set to an API server outside the cluster, such as `api.example.com`.
extraEnv: []

podDisruptionBudget:
  # -- Whether the chart creates a PodDisruptionBudget. This is useful with two or more operator pods.
  enabled: false
  # -- How many pods may be evicted at a time.
  maxUnavailable: 1

metrics:
  # -- Port of `/metrics`, `/healthz` and `/readyz`, in the pods and the Service.
  port: 8081
  serviceMonitor:
    # -- Whether the chart creates a ServiceMonitor. Requires the Prometheus operator.
    enabled: false
    # -- Labels of the ServiceMonitor, which Prometheus uses to select it. By default,
    # kube-prometheus-stack requires the label `release` with the name of its own Helm release.
    labels: {}
    # -- How often Prometheus scrapes the metrics.
    interval: 30s
    # -- Relabeling rules for the metrics.
    relabelings: []

dashboards:
  # -- Whether the chart creates Grafana dashboards, one ConfigMap each, for the sidecar of Grafana's Helm
  # chart.
  enabled: false
  # -- Namespace of the ConfigMaps. Defaults to the release's namespace.
  namespace: ''
  # -- Label that the sidecar uses to find the ConfigMaps.
  label: grafana_dashboard
  # -- Value of the label that `dashboards.label` names.
  labelValue: '1'
  # -- Annotations of the ConfigMaps, such as `grafana_folder: PaxosKV`.
  annotations: {}

prometheusRule:
  # -- Whether the chart creates a PrometheusRule with alerts and recording rules for the operator and all
  # clusters, and a ConfigMap with the runbooks. Requires the Prometheus operator.
  enabled: false
  # -- Namespace of the PrometheusRule and the runbooks. Defaults to the release's namespace.
  namespace: ''
  # -- Labels of the PrometheusRule, which Prometheus uses to select it. By default,
  # kube-prometheus-stack requires the label `release` with the name of its own Helm release.
  labels: {}
  # -- Annotations of the PrometheusRule.
  annotations: {}
  # -- Additional labels of all alerts, such as `{team: storage}`.
  alertLabels: {}
  # -- Base URL of the runbooks, for links in alerts. The default is the `documentation` URL followed by
  # `/runbooks`, or the folder `docs/runbooks` if `documentation` is empty.
  runbookUrl: ''

console:
  # -- Port of a console for all clusters, on the loopback interface of the pods. Reach it with `kubectl
  # port-forward`. 0 disables it. It has no authentication: anyone who may forward ports can see all clusters.
  port: 0

networkPolicy:
  # -- Whether a NetworkPolicy allows only the sources in `monitors` to connect to the operator. Kubelets can
  # always connect.
  enabled: true
  # -- `Linkerd` or `IstioAmbient` if the operator's pods are in that service mesh. The policy then admits
  # the same sources to the mesh's tunnel, and the health probes of Istio's ambient mode.
  mesh: ''
  # -- The sources that may read the metrics, in the format of a NetworkPolicy's `from` list.
  monitors:
    - namespaceSelector: {}
      podSelector:
        matchExpressions:
          - key: app.kubernetes.io/name
            operator: In
            values: [prometheus, prometheus-agent, vmagent, alloy, alloy-metrics]
