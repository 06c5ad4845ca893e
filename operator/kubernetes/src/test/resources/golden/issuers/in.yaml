# Gateways that trust service accounts, and record reads.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: trust, namespace: data, uid: 55555555-5555-5555-5555-555555555555, generation: 1}
spec:
  image: vecraft:1
  etcd: {external: {endpoints: ["http://etcd.example.org:2379"]}}
  authentication: {issuers: [{name: k8s, kind: Kubernetes, maxGrants: [write]}]}
  audit: {level: Reads, query: true, keepDays: 30}
