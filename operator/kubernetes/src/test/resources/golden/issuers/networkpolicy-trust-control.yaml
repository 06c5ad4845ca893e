---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "control"
    app.kubernetes.io/instance: "trust"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "trust-control"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "trust"
    uid: "55555555-5555-5555-5555-555555555555"
spec:
  ingress:
  - ports:
    - port: 9002
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/component: "control"
      app.kubernetes.io/instance: "trust"
      app.kubernetes.io/name: "vecraft"
  policyTypes:
  - "Ingress"
