# The operator from its chart, and clusters and collections from a folder of your repository, by Argo CD. Set repoURL and paths.
# The health checks are in argocd-health.yaml.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: vecraft-operator
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/vecraft.git
    targetRevision: main
    path: charts/vecraft-operator
  destination:
    server: https://kubernetes.default.svc
    namespace: vecraft-system
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    # Definitions are too large for the annotation of a client-side apply.
    syncOptions: [CreateNamespace=true, ServerSideApply=true]
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: vecraft-clusters
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/deployment.git
    targetRevision: main
    path: vecraft
  destination:
    server: https://kubernetes.default.svc
    namespace: search
  syncPolicy:
    # A pruned resource keeps its data, unless its deletionPolicy is Delete.
    automated: {prune: true, selfHeal: true}
    # With PruneLast, a renamed resource exists before its predecessor is deleted.
    syncOptions: [CreateNamespace=true, ServerSideApply=true, PruneLast=true]
    retry:
      # While Argo CD retries a commit, it applies no later one.
      limit: 5
      refresh: true
      backoff: {duration: 10s, factor: 2, maxDuration: 3m}
