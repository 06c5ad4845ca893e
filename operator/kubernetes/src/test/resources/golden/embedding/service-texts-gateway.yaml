---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "texts"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "texts-gateway"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "texts"
    uid: "44444444-4444-4444-4444-444444444444"
spec:
  ports:
  - name: "http"
    port: 8750
    protocol: "TCP"
    targetPort: 8750
  - name: "qdrant-http"
    port: 6333
    protocol: "TCP"
    targetPort: 6333
  - name: "qdrant-grpc"
    port: 6334
    protocol: "TCP"
    targetPort: 6334
  selector:
    app.kubernetes.io/component: "gateway"
    app.kubernetes.io/instance: "texts"
    app.kubernetes.io/name: "vecraft"
  type: "ClusterIP"
