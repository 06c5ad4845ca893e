# Health checks for Argo CD. This is a patch, so that the other settings in argocd-cm stay:
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file argocd-health.yaml
# A resource is healthy when its condition Ready is true for the current specification. The operator adds Stalled
# or Reconciling, always as true, while another condition fails, such as Applied or ArchiveReady.
data:
  resource.customizations.health.vecraft.io_VecraftCluster: &health |
    local health = {status = "Progressing", message = "waiting for the operator"}
    if obj.status == nil or obj.status.conditions == nil then
      return health
    end
    if obj.status.observedGeneration ~= obj.metadata.generation then
      health.message = "the operator has not seen the change yet"
      return health
    end
    local conditions = {}
    for _, condition in ipairs(obj.status.conditions) do
      conditions[condition.type] = condition
    end
    local deciding = conditions.Stalled or conditions.Reconciling or conditions.Ready
    if deciding == nil then
      return health
    end
    health.message = deciding.message
    if deciding.type == "Stalled" then
      health.status = "Degraded"
    elseif deciding.reason == "Stopped" then
      health.status = "Suspended"
    elseif deciding.type == "Ready" and deciding.status == "True" then
      health.status = deciding.reason == "Paused" and "Suspended" or "Healthy"
    end
    return health
  resource.customizations.health.vecraft.io_Collection: *health
  resource.customizations.health.vecraft.io_JournalPartition: *health
  resource.customizations.health.vecraft.io_VecraftSnapshot: *health
  resource.customizations.health.vecraft.io_VecraftSnapshotSchedule: *health
  resource.customizations.health.vecraft.io_ApiKey: *health
  resource.customizations.health.vecraft.io_AccessPolicy: *health
