---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "journal"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "main-etcd-client"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "main"
    uid: "11111111-1111-1111-1111-111111111111"
spec:
  ports:
  - name: "client"
    port: 2379
    protocol: "TCP"
    targetPort: 2379
  selector:
    app.kubernetes.io/component: "journal"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/name: "vecraft"
  type: "ClusterIP"
