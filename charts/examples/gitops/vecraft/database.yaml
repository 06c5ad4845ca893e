# A database that comes back by itself after the loss of its namespace. docs/operations/gitops.md explains it.
# It fits on one machine and has no redundancy. For production, take the cluster from charts/examples/production.yaml.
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
  etcd: {managed: {replicas: 1, volume: {size: 1Gi}}}
  journal: {replicas: 1, volume: {size: 2Gi}, resources: {limits: {memory: 768Mi}}}
  storage: {replicas: 1, volume: {size: 2Gi}, resources: {limits: {memory: 768Mi}}}
  query: {replicas: 1, resources: {limits: {memory: 512Mi}}}
  gateway: {replicas: 1, resources: {limits: {memory: 512Mi}}}
  control: {resources: {limits: {memory: 384Mi}}}
---
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata:
  name: documents
spec:
  cluster: main
  vector: {dimension: 3}
  schema:
    year: integer
---
apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata:
  name: shop
spec:
  cluster: main
  grants: ["write:documents"]
  secretName: shop-key
---
apiVersion: vecraft.io/v1alpha1
kind: AccessPolicy
metadata:
  name: people
spec:
  cluster: main
  identities:
    - {name: analyst, grants: ["read:documents"]}
---
apiVersion: vecraft.io/v1alpha1
kind: VecraftSnapshot
metadata:
  name: first-day
spec:
  cluster: main
