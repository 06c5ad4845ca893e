# As small as a cluster that survives the loss of a node can be, for FaultsOnThreeNodes.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata:
  name: main
spec:
  image: vecraft:dev
  pods:
    env:
      # 15 Pods share few cores, and none lives long.
      - {name: JDK_JAVA_OPTIONS, value: "-XX:TieredStopAtLevel=1"}
      # The journal is kept for as long as the clients repeat a request.
      - {name: VECRAFT_DEDUP_WINDOW_S, value: "120"}
      - {name: VECRAFT_JOURNAL_KEEP_BYTES, value: "4194304"}
      - {name: VECRAFT_JOURNAL_SEGMENT_BYTES, value: "1048576"}
      - {name: VECRAFT_CHECKPOINT_INTERVAL_MS, value: "20000"}
      - {name: VECRAFT_RETENTION_INTERVAL_MS, value: "5000"}
      # The consensus logs keep an eighth of it, 32 MiB, for a member that is away.
      - {name: VECRAFT_JOURNAL_BYTES_MAX, value: "268435456"}
  etcd:
    managed:
      replicas: 3
      volume: {size: 1Gi}
  journal:
    replicas: 3
    volume: {size: 1Gi}
    resources:
      # The files of a LimitedVolume count as memory.
      limits: {memory: 768Mi}
  storage:
    replicas: 3
    volume: {size: 1Gi}
    resources:
      limits: {memory: 512Mi}
  query:
    replicas: 2
    resources:
      limits: {memory: 384Mi}
  gateway:
    replicas: 2
    service: {type: NodePort}
    tls: {secret: public}
    resources:
      limits: {memory: 448Mi}
  control:
    replicas: 2
    graceSeconds: 15
    resources:
      limits: {memory: 320Mi}
  deletionPolicy: Delete
