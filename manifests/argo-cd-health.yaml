# Teaches Argo CD the health of a PaxosCluster:
#
#   kubectl --namespace argocd patch configmap argocd-cm --patch-file manifests/argo-cd-health.yaml
data:
  resource.customizations.health.paxoskv.dev_PaxosCluster: |
    local current = {}
    for _, condition in ipairs(obj.status and obj.status.conditions or {}) do
      if condition.observedGeneration == obj.metadata.generation then current[condition.type] = condition end
    end
    local function is(name, status) return current[name] ~= nil and current[name].status == status end
    local function health(status, name) return { status = status, message = current[name].message } end

    if current.Ready == nil then return { status = 'Progressing', message = 'waiting for the operator' } end
    if is('Stalled', 'True') then return health('Degraded', 'Stalled') end
    -- A single replica is unavailable in every update.
    if is('Bootstrapped', 'True') and is('QuorumAvailable', 'False') and is('Degraded', 'True') and obj.spec.replicas > 1 then
      return health('Degraded', 'QuorumAvailable')
    end
    if is('Hibernated', 'True') then return health('Suspended', 'Hibernated') end
    if is('Paused', 'True') then return health('Suspended', 'Paused') end
    return health(is('Ready', 'True') and 'Healthy' or 'Progressing', 'Ready')
