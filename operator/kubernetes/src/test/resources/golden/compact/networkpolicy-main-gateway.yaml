---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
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
    uid: "11111111-1111-1111-1111-111111111111"
spec:
  ingress:
  - ports:
    - port: 8750
      protocol: "TCP"
    - port: 9002
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/component: "gateway"
      app.kubernetes.io/instance: "main"
      app.kubernetes.io/name: "vecraft"
  policyTypes:
  - "Ingress"
