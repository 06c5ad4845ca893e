---
apiVersion: "apps/v1"
kind: "Deployment"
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
    uid: "9c4e"
spec:
  progressDeadlineSeconds: 600
  replicas: 2
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      app.kubernetes.io/component: "query"
      app.kubernetes.io/instance: "main"
      app.kubernetes.io/name: "vecraft"
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: "RollingUpdate"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: "query"
        app.kubernetes.io/instance: "main"
        app.kubernetes.io/managed-by: "vecraft-operator"
        app.kubernetes.io/name: "vecraft"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: "query"
                  app.kubernetes.io/instance: "main"
                  app.kubernetes.io/name: "vecraft"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
      automountServiceAccountToken: false
      containers:
      - args:
        - "query"
        - "--name=$(POD_NAME)"
        - "--ops=0.0.0.0:9002"
        - "--etcd=http://etcd:2379"
        - "--etcd-namespace=/vecraft/data/main/"
        - "--internal-cert=/etc/vecraft/tls/tls.crt"
        - "--internal-key=/etc/vecraft/tls/tls.key"
        - "--internal-ca=/etc/vecraft/tls/ca.crt"
        - "--internal-name=internal.main.data.vecraft"
        - "--listen=0.0.0.0:9000"
        - "--advertise=$(POD_IP):9000"
        env:
        - name: "POD_NAME"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.name"
        - name: "POD_IP"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "status.podIP"
        - name: "NODE_NAME"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "spec.nodeName"
        - name: "JDK_JAVA_OPTIONS"
          value: "-XX:MaxRAMPercentage=65 -Dsun.net.inetaddr.ttl=5 -Dsun.net.inetaddr.negative.ttl=1"
        image: "vecraft:1"
        imagePullPolicy: "IfNotPresent"
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: "/healthz"
            port: 9002
            scheme: "HTTP"
          periodSeconds: 5
          successThreshold: 1
          timeoutSeconds: 5
        name: "query"
        ports:
        - containerPort: 9000
          name: "internal"
          protocol: "TCP"
        - containerPort: 9002
          name: "ops"
          protocol: "TCP"
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: "/readyz"
            port: 9002
            scheme: "HTTP"
          periodSeconds: 5
          successThreshold: 1
          timeoutSeconds: 5
        resources:
          requests:
            cpu: "25m"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 300
          httpGet:
            path: "/healthz"
            port: 9002
            scheme: "HTTP"
          periodSeconds: 2
          successThreshold: 1
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: "/etc/vecraft/tls"
          name: "tls"
          readOnly: true
        - mountPath: "/tmp"
          name: "tmp"
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: "OnRootMismatch"
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: "RuntimeDefault"
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: "query"
            app.kubernetes.io/instance: "main"
            app.kubernetes.io/name: "vecraft"
        maxSkew: 1
        topologyKey: "topology.kubernetes.io/zone"
        whenUnsatisfiable: "ScheduleAnyway"
      volumes:
      - name: "tls"
        secret:
          defaultMode: 288
          secretName: "main-query-certificate"
      - emptyDir: {}
        name: "tmp"
