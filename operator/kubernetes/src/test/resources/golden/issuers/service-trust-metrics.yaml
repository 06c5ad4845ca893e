---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/instance: "trust"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "trust-metrics"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "trust"
    uid: "55555555-5555-5555-5555-555555555555"
spec:
  clusterIP: "None"
  ports:
  - name: "metrics"
    port: 9002
    protocol: "TCP"
    targetPort: "ops"
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: "trust"
    app.kubernetes.io/name: "vecraft"
  type: "ClusterIP"
