---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "main-gateway"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "main"
    uid: "9c4e"
spec:
  ports:
  - name: "http"
    port: 8750
    protocol: "TCP"
    targetPort: 8750
  selector:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/name: "vecraft"
  type: "ClusterIP"
