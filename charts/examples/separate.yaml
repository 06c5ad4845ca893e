# A cluster with separate roles that survives the loss of a node. It needs three nodes, and requests 44.5 GiB of memory in all.
# Its storage nodes are those for 10 million vectors of 768 dimensions in docs/operations/sizing.md. Measure your load, and adjust the sizes.
# With three zones, set each topologyKey to topology.kubernetes.io/zone. If you rename the cluster, change the labels too.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata:
  name: main
spec:
  image: vecraft:dev
  archive:
    url: s3://BUCKET/main?region=eu-west-1
    credentialsSecret: archive
  restore:
    ifArchived: true
  etcd:
    managed:
      replicas: 3
      volume: {size: 2Gi}
      resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 512Mi}}
      pods:
        affinity:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/instance: main, app.kubernetes.io/component: etcd}
  journal:
    replicas: 3
    volume: {size: 50Gi}
    resources: {requests: {cpu: 500m, memory: 2Gi}, limits: {memory: 2Gi}}
    pods:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/instance: main, app.kubernetes.io/component: journal}
  storage:
    replicas: 2
    volume: {size: 80Gi}
    resources: {requests: {cpu: "2", memory: 16Gi}, limits: {memory: 16Gi}}
    pods:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/instance: main, app.kubernetes.io/component: storage}
  query:
    replicas: 2
    resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
  gateway:
    replicas: 2
    resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
  control:
    replicas: 1
    resources: {requests: {cpu: 100m, memory: 1Gi}, limits: {memory: 1Gi}}
