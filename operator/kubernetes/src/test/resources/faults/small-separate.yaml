# The example small.yaml with one Pod of each role.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata:
  name: small
spec:
  image: vecraft:dev
  etcd:
    managed:
      replicas: 1
      volume:
        size: 1Gi
  journal:
    replicas: 1
    volume:
      size: 2Gi
    resources:
      limits:
        memory: 768Mi
  storage:
    replicas: 1
    volume:
      size: 2Gi
    resources:
      limits:
        memory: 768Mi
  query:
    replicas: 1
    resources:
      limits:
        memory: 512Mi
  gateway:
    replicas: 1
    resources:
      limits:
        memory: 512Mi
  control:
    resources:
      limits:
        memory: 384Mi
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
