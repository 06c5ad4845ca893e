# Data nodes, in a cluster that is restored with the checkpoints of another archive.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: main, namespace: data, uid: 9c4e}
spec:
  image: vecraft:1
  etcd: {external: {endpoints: ["http://etcd:2379"]}}
  journal: {dataNodes: {replicas: 9, volume: {size: 50Gi}}}
  control: {spread: false}
  archive: {url: "s3://backups/new?region=eu-west-1", checkpoints: 3}
  restore: {url: "s3://backups/old?region=eu-west-1", credentialsSecret: old, checkpoints: true}
