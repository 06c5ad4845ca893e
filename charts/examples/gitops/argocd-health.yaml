# Health checks for Argo CD. This is a patch, so that the other settings in argocd-cm stay:
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file argocd-health.yaml
# A resource is healthy when its condition Ready is true for the current specification.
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
    for _, condition in ipairs(obj.status.conditions) do
      if condition.type == "Ready" then
        health.message = condition.message
        if condition.status == "True" then
          health.status = condition.reason == "Paused" and "Suspended" or "Healthy"
        elseif condition.reason == "Failed" or condition.reason == "Refused"
            or condition.reason == "Conflict" or condition.reason == "Owned" then
          health.status = "Degraded"
        end
      end
    end
    return health
  resource.customizations.health.vecraft.io_Collection: *health
  resource.customizations.health.vecraft.io_JournalPartition: *health
  resource.customizations.health.vecraft.io_VecraftSnapshot: *health
  resource.customizations.health.vecraft.io_VecraftSnapshotSchedule: *health
  resource.customizations.health.vecraft.io_ApiKey: *health
  resource.customizations.health.vecraft.io_AccessPolicy: *health
