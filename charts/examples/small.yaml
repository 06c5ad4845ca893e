# A cluster for a single machine: one Pod with all roles, and a collection.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata:
  name: small
spec:
  image: vecraft:dev
  topology: Compact
  journal:
    replicas: 1
    volume:
      size: 5Gi
  # Volumes are deleted with the cluster, which is for evaluation.
  deletionPolicy: Delete
---
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata:
  name: documents
spec:
  cluster: small
  vector:
    dimension: 3
    metric: cosine
  schema:
    category: keyword
    year: integer
  deletionPolicy: Delete
