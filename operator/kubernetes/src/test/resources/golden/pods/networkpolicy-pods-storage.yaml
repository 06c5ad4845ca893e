---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "storage"
    app.kubernetes.io/instance: "pods"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "pods-storage"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "pods"
    uid: "66666666-6666-6666-6666-666666666666"
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "storage"
          app.kubernetes.io/instance: "pods"
          app.kubernetes.io/name: "vecraft"
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "query"
          app.kubernetes.io/instance: "pods"
          app.kubernetes.io/name: "vecraft"
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "gateway"
          app.kubernetes.io/instance: "pods"
          app.kubernetes.io/name: "vecraft"
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "control"
          app.kubernetes.io/instance: "pods"
          app.kubernetes.io/name: "vecraft"
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "journal"
          app.kubernetes.io/instance: "pods"
          app.kubernetes.io/name: "vecraft"
    ports:
    - port: 9000
      protocol: "TCP"
  - ports:
    - port: 9002
      protocol: "TCP"
  podSelector:
    matchLabels:
      app.kubernetes.io/component: "storage"
      app.kubernetes.io/instance: "pods"
      app.kubernetes.io/name: "vecraft"
  policyTypes:
  - "Ingress"
