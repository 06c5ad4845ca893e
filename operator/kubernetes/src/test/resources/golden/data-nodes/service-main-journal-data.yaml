---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "journal-data"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "main-journal-data"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "main"
    uid: "9c4e"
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
    app.kubernetes.io/component: "journal-data"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/name: "vecraft"
  type: "ClusterIP"
