# For UpgradeTest, which sets the image. The last release must accept these resources.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata:
  name: main
spec:
  image: vecraft:dev
  etcd:
    managed:
      replicas: 1
      volume: {size: 1Gi}
  journal:
    replicas: 3
    volume: {size: 2Gi}
    resources:
      limits: {memory: 768Mi}
  storage:
    replicas: 2
    volume: {size: 1Gi}
    resources:
      limits: {memory: 1Gi}
  query:
    replicas: 1
    resources:
      limits: {memory: 384Mi}
  gateway:
    replicas: 1
    service: {type: NodePort}
    resources:
      limits: {memory: 512Mi}
  control:
    replicas: 1
    resources:
      limits: {memory: 320Mi}
  deletionPolicy: Delete
---
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata:
  name: notes
spec:
  cluster: main
  vector: {dimension: 2}
  textFields: {text: {}}
