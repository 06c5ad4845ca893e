# The operator in the namespace vecraft-system, watching all namespaces: the chart with its defaults.
# Apply the definitions in vecraft-operator/crds first.
apiVersion: v1
kind: Namespace
metadata:
  name: vecraft-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# Source: vecraft-operator/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: vecraft-operator
  namespace: vecraft-system
  labels:
    app.kubernetes.io/name: vecraft-operator
    app.kubernetes.io/instance: vecraft-operator
---
# Source: vecraft-operator/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: vecraft-operator
  labels:
    app.kubernetes.io/name: vecraft-operator
    app.kubernetes.io/instance: vecraft-operator
rules:
  - apiGroups: [vecraft.io]
    resources: [vecraftclusters]
    verbs: [list, watch]
  - apiGroups: [vecraft.io]
    resources: [collections, apikeys, accesspolicies]
    verbs: [get, list, watch, patch]
  # OpenShift lets only those change the owners of an object who may delete it. That also holds for Secrets and ConfigMaps.
  - apiGroups: [vecraft.io]
    resources: [journalpartitions]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [vecraft.io]
    resources: [vecraftsnapshots]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [vecraft.io]
    resources: [vecraftsnapshotschedules]
    verbs: [list, watch]
  - apiGroups: [vecraft.io]
    resources: [vecraftclusters/status, collections/status, journalpartitions/status, vecraftsnapshots/status, vecraftsnapshotschedules/status, apikeys/status, accesspolicies/status]
    verbs: [patch]
  # Owner references that block the deletion of the owner.
  - apiGroups: [vecraft.io]
    resources: [vecraftclusters/finalizers]
    verbs: [update]
  # A StatefulSet is recreated, without its Pods, when volumes grow.
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  # The controller can move from its Deployment to the operator.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch, create, patch, delete]
  # A Pod gets the zone of its node as an annotation.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, patch, delete]
  # Services and policies of removed dedicated nodes.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [monitoring.coreos.com]
    resources: [servicemonitors]
    verbs: [get, create, patch]
  # Events of StatefulSets report why Pods are not created.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [list, create]
---
# Source: vecraft-operator/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: vecraft-operator
  labels:
    app.kubernetes.io/name: vecraft-operator
    app.kubernetes.io/instance: vecraft-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: vecraft-operator
subjects:
  - kind: ServiceAccount
    name: vecraft-operator
    namespace: vecraft-system
---
# Source: vecraft-operator/templates/rbac.yaml
# The lease that elects one of several operators.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: vecraft-operator-lease
  namespace: vecraft-system
  labels:
    app.kubernetes.io/name: vecraft-operator
    app.kubernetes.io/instance: vecraft-operator
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, patch]
---
# Source: vecraft-operator/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: vecraft-operator-lease
  namespace: vecraft-system
  labels:
    app.kubernetes.io/name: vecraft-operator
    app.kubernetes.io/instance: vecraft-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: vecraft-operator-lease
subjects:
  - kind: ServiceAccount
    name: vecraft-operator
    namespace: vecraft-system
---
# Source: vecraft-operator/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: vecraft-operator
  namespace: vecraft-system
  labels:
    app.kubernetes.io/name: vecraft-operator
    app.kubernetes.io/instance: vecraft-operator
spec:
  replicas: 1
  # Two operators at once are harmless, but the new one would wait for the old one's lease to expire.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: vecraft-operator
      app.kubernetes.io/instance: vecraft-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: vecraft-operator
        app.kubernetes.io/instance: vecraft-operator
    spec:
      serviceAccountName: vecraft-operator
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: "vecraft:dev"
          imagePullPolicy: IfNotPresent
          command:
            - /opt/java/bin/java
            - "@/opt/vecraft/operator.args"
            - -XX:MaxRAMPercentage=40
            - -jar
            - /opt/vecraft/lib/vecraft-operator.jar
          env:
            - name: VECRAFT_NAMESPACES
              value: ""
            - name: VECRAFT_CLUSTER_DOMAIN
              value: "cluster.local"
            - name: VECRAFT_LEADER_ELECTION_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Network policies of clusters that the operator controls admit these Pods.
            - name: VECRAFT_POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: VECRAFT_POD_LABELS
              value: "app.kubernetes.io/name=vecraft-operator,app.kubernetes.io/instance=vecraft-operator"
          ports:
            - name: health
              containerPort: 8080
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 448Mi
            requests:
              cpu: 50m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          # In memory, because it holds keys of clusters that the operator controls.
          emptyDir:
            medium: Memory
            sizeLimit: 32Mi
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference:
                matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [amd64, arm64]}]
---
# Kubernetes adds these rights to its roles view, edit and admin.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: vecraft-operator-view
  labels:
    app.kubernetes.io/name: vecraft-operator
    app.kubernetes.io/instance: vecraft-operator
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [vecraft.io]
    resources: [vecraftclusters, vecraftclusters/scale, collections, journalpartitions, vecraftsnapshots, vecraftsnapshotschedules, apikeys, accesspolicies]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: vecraft-operator-edit
  labels:
    app.kubernetes.io/name: vecraft-operator
    app.kubernetes.io/instance: vecraft-operator
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [vecraft.io]
    resources: [vecraftclusters, vecraftclusters/scale, collections, journalpartitions, vecraftsnapshots, vecraftsnapshotschedules, apikeys, accesspolicies]
    verbs: [create, update, patch, delete, deletecollection]
