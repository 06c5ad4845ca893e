# For ElasticClusterTest and DataNodesTest: one small storage node, and room for more.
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
    replicas: 1
    volume: {size: 4Gi}
    resources:
      limits: {memory: 1Gi}
  storage:
    replicas: 1
    maxReplicas: 3
    volume: {size: 4Gi}
    resources:
      limits: {memory: 1536Mi}
  query:
    replicas: 1
    resources:
      limits: {memory: 384Mi}
  gateway:
    replicas: 1
    autoscaled: true
    service: {type: NodePort}
    resources:
      limits: {memory: 512Mi}
  control:
    shardReplicas: 1
    moves: 2
    repairs: 2
    resources:
      limits: {memory: 320Mi}
  deletionPolicy: Delete
