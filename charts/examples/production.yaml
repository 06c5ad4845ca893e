# Three Pods that survive the loss of a node. It needs three nodes, and requests 55.5 GiB of memory in all.
# It holds the 10 million vectors of 768 dimensions in docs/operations/sizing.md. Measure your load, and adjust the sizes.
# With three zones, set the topologyKey to topology.kubernetes.io/zone. If you rename the cluster, change the label too.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata:
  name: main
spec:
  image: vecraft:dev
  topology: Compact
  archive:
    url: s3://BUCKET/main?region=eu-west-1
    credentialsSecret: archive
  restore:
    ifArchived: true
  etcd:
    managed:
      resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 512Mi}}
  journal:
    replicas: 3
    # The journal takes up to a third of it.
    volume: {size: 150Gi}
    resources: {requests: {cpu: "3", memory: 18Gi}, limits: {memory: 18Gi}}
    pods:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/instance: main, app.kubernetes.io/component: journal}
