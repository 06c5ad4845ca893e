# The operator from its chart, and clusters and collections from a folder of your repository, by Flux 2.5 or newer. Set url and paths.
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: vecraft
  namespace: flux-system
spec:
  interval: 10m
  url: https://git.example.com/vecraft.git
  ref: {branch: main}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: vecraft-operator
  namespace: flux-system
spec:
  interval: 10m
  targetNamespace: vecraft-system
  releaseName: vecraft-operator
  install: {createNamespace: true, crds: CreateReplace}
  upgrade: {crds: CreateReplace}
  chart:
    spec:
      chart: charts/vecraft-operator
      # By default only a new version in Chart.yaml would cause an upgrade.
      reconcileStrategy: Revision
      sourceRef: {kind: GitRepository, name: vecraft}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: deployment
  namespace: flux-system
spec:
  interval: 1m
  url: https://git.example.com/deployment.git
  ref: {branch: main}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: vecraft-clusters
  namespace: flux-system
spec:
  interval: 10m
  path: ./vecraft
  prune: true
  wait: true
  timeout: 10m
  targetNamespace: search
  sourceRef: {kind: GitRepository, name: deployment}
  healthCheckExprs:
    - apiVersion: vecraft.io/v1alpha1
      kind: VecraftCluster
      current: &current >-
        has(status.observedGeneration) && status.observedGeneration == metadata.generation &&
        status.conditions.exists(c, c.type == 'Ready' && c.status == 'True') &&
        !status.conditions.exists(c, c.type in ['Stalled', 'Reconciling'])
      failed: &failed >-
        has(status.observedGeneration) && status.observedGeneration == metadata.generation &&
        status.conditions.exists(c, c.type == 'Stalled')
    - apiVersion: vecraft.io/v1alpha1
      kind: Collection
      current: *current
      failed: *failed
    - apiVersion: vecraft.io/v1alpha1
      kind: JournalPartition
      current: *current
      failed: *failed
    - apiVersion: vecraft.io/v1alpha1
      kind: VecraftSnapshot
      current: *current
      failed: *failed
    - apiVersion: vecraft.io/v1alpha1
      kind: VecraftSnapshotSchedule
      current: *current
      failed: *failed
    - apiVersion: vecraft.io/v1alpha1
      kind: ApiKey
      current: *current
      failed: *failed
    - apiVersion: vecraft.io/v1alpha1
      kind: AccessPolicy
      current: *current
      failed: *failed
