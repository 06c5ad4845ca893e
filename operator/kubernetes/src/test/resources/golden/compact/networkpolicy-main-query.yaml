---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "query"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "main-query"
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
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "gateway"
          app.kubernetes.io/instance: "main"
          app.kubernetes.io/name: "vecraft"
    ports:
    - port: 9000
      protocol: "TCP"
  - ports:
    - port: 9002
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/component: "query"
      app.kubernetes.io/instance: "main"
      app.kubernetes.io/name: "vecraft"
  policyTypes:
  - "Ingress"
