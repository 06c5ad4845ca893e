---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "journal"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "main-journal"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "main"
    uid: "11111111-1111-1111-1111-111111111111"
spec:
  clusterIP: "None"
  ports:
  - name: "internal"
    port: 9000
    protocol: "TCP"
    targetPort: 9000
  - name: "replication"
    port: 9001
    protocol: "TCP"
    targetPort: 9001
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: "journal"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/name: "vecraft"
  type: "ClusterIP"
