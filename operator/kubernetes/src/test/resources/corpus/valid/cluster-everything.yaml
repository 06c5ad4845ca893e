apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: everything}
spec:
  image: registry.example.org/vecraft@sha256:0000000000000000000000000000000000000000000000000000000000000000
  imagePullPolicy: Always
  pods:
    imagePullSecrets: [{name: registry}]
    nodeSelector: {kubernetes.io/arch: amd64}
    tolerations: [{key: dedicated, operator: Exists, effect: NoSchedule}]
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]
    priorityClassName: database
    labels: {example.org/team: search}
    annotations: {example.org/owner: search}
    env: [{name: VECRAFT_LOG_LEVEL, value: debug}, {name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}]
    platformUser: true
  etcd:
    managed:
      image: quay.io/coreos/etcd:v3.6.8
      replicas: 5
      volume: {size: 1Gi, storageClass: fast}
      resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}
      pods: {priorityClassName: metadata, platformUser: false}
  journal: {replicas: 5, dataPartitions: 8, volume: {size: 100Gi, storageClass: fast}, resources: {limits: {memory: 2Gi}}}
  storage: {replicas: 4, volume: {size: 50Gi}, resources: {limits: {memory: 8Gi}}, pods: {nodeSelector: {disk: ssd}}}
  query: {replicas: 3, resources: {limits: {cpu: "2"}}}
  gateway:
    replicas: 3
    service:
      type: LoadBalancer
      annotations: {example.org/internal: "true"}
      nodePort: 30750
      loadBalancerClass: example.org/internal
      loadBalancerSourceRanges: [10.0.0.0/8, "fd00::/8"]
    embedding:
      allowedUrls: ["https://embeddings.example.org/v1", "http://models.data.svc:8080/a_b/c@2/d:e/"]
      secret: embedding-keys
    models: [Xenova/all-MiniLM-L6-v2@main, own/model=/opt/model]
    console: false
    qdrant: true
    resources: {}
  clock: {maxOffsetMilliseconds: 250}
  certificates: {authoritySecret: our-authority, validDays: 30}
  authentication: {bootstrapKeySecret: our-key}
  deletionPolicy: Delete
  paused: true
