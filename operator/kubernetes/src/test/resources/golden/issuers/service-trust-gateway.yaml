---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "trust"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "trust-gateway"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "trust"
    uid: "55555555-5555-5555-5555-555555555555"
spec:
  ports:
  - name: "http"
    port: 8750
    protocol: "TCP"
    targetPort: 8750
  selector:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "trust"
    app.kubernetes.io/name: "vecraft"
  type: "ClusterIP"
