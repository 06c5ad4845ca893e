# One Pod that CompactClusterTest grows, and then gives separate roles of these sizes.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata:
  name: main
spec:
  image: vecraft:dev
  imagePullPolicy: Never
  topology: Compact
  pods: {env: [{name: JDK_JAVA_OPTIONS, value: '-XX:TieredStopAtLevel=1'}, {name: VECRAFT_WARM_UP_S, value: '1'}]}
  journal: {replicas: 1, volume: {size: 2Gi}}
  storage: {replicas: 2, volume: {size: 1Gi}, resources: {limits: {memory: 1Gi}}}
  query: {replicas: 1, resources: {limits: {memory: 384Mi}}}
  gateway: {replicas: 1, service: {type: NodePort}, resources: {limits: {memory: 512Mi}}}
  control: {replicas: 1, resources: {limits: {memory: 320Mi}}}
  deletionPolicy: Delete
