# The cluster of small-separate.yaml with two gateways, an issuer and auditing, for KeysAndTokensTest.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata:
  name: small
spec:
  image: vecraft:dev
  etcd: {managed: {replicas: 1, volume: {size: 1Gi}}}
  journal: {replicas: 1, volume: {size: 2Gi}, resources: {limits: {memory: 768Mi}}}
  storage: {replicas: 1, volume: {size: 2Gi}, resources: {limits: {memory: 768Mi}}}
  query: {replicas: 1, resources: {limits: {memory: 512Mi}}}
  gateway: {replicas: 2, resources: {limits: {memory: 512Mi}}}
  control: {resources: {limits: {memory: 384Mi}}}
  authentication:
    issuers: [{name: k8s, kind: Kubernetes, maxGrants: [write]}]
  audit: {level: Reads, keepDays: 30}
  deletionPolicy: Delete
---
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata:
  name: documents
spec:
  cluster: small
  vector: {dimension: 3, metric: cosine}
  schema: {category: keyword}
  deletionPolicy: Delete
