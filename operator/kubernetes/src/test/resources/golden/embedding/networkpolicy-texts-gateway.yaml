---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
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
  ingress:
  - ports:
    - port: 8750
      protocol: "TCP"
    - port: 6333
      protocol: "TCP"
    - port: 6334
      protocol: "TCP"
    - port: 9002
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/component: "gateway"
      app.kubernetes.io/instance: "texts"
      app.kubernetes.io/name: "vecraft"
  policyTypes:
  - "Ingress"
