image:
  # Image of Vecraft, which contains the operator and the processes of a cluster.
  repository: vecraft
  tag: dev
  pullPolicy: IfNotPresent
  # Names of Secrets with credentials of the registry.
  pullSecrets: []

# Number of operators; one is active, the others wait for its lease to expire.
replicas: 1

# Namespaces to watch; none: all, which requires a ClusterRole.
watchNamespaces: []

# Whether the roles view, edit and admin of Kubernetes cover the resources of Vecraft. That needs ClusterRoles,
# so by default they do only without watchNamespaces.
userRoles: null

# DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

resources:
  requests:
    cpu: 50m
    memory: 256Mi
  limits:
    memory: 448Mi

# Settings of the operator's Pods.
nodeSelector: {}
tolerations: []
# The image of a release runs on both of these processors.
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        preference:
          matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [amd64, arm64]}]
podAnnotations: {}
# Leave the user and the group of the operator's Pods to the platform, as OpenShift requires. Clusters have
# spec.pods.platformUser for theirs.
platformUser: false
# Additional environment variables of the operator, for example VECRAFT_LOG_LEVEL.
env: []

monitoring:
  # A PrometheusRule with the alerts of files/rules.yaml; needs the definitions of the Prometheus operator.
  rules: false
  # A ConfigMap with the dashboard of files/dashboard.json, for Grafana's sidecar.
  dashboard: false
  # A PodMonitor of the operator, likewise. The operator creates a ServiceMonitor for each cluster.
  operator: false
  # Additional labels of the PrometheusRule and the PodMonitor, for a Prometheus that selects by them.
  labels: {}
