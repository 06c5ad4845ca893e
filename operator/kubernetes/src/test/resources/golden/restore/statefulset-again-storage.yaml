---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  labels:
    app.kubernetes.io/component: "storage"
    app.kubernetes.io/instance: "again"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "again-storage"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "again"
    uid: "7a1d"
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: "Retain"
    whenScaled: "Retain"
  podManagementPolicy: "Parallel"
  replicas: 2
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      app.kubernetes.io/component: "storage"
      app.kubernetes.io/instance: "again"
      app.kubernetes.io/name: "vecraft"
  serviceName: "again-storage"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: "storage"
        app.kubernetes.io/instance: "again"
        app.kubernetes.io/managed-by: "vecraft-operator"
        app.kubernetes.io/name: "vecraft"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: "storage"
                  app.kubernetes.io/instance: "again"
                  app.kubernetes.io/name: "vecraft"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
      automountServiceAccountToken: false
      containers:
      - args:
        - "storage"
        - "--name=$(POD_NAME)"
        - "--ops=0.0.0.0:9002"
        - "--etcd=https://again-etcd-client.data.svc.cluster.local:2379"
        - "--etcd-namespace=/vecraft/data/again/"
        - "--etcd-ca=/etc/vecraft/tls/ca.crt"
        - "--etcd-cert=/etc/vecraft/tls/tls.crt"
        - "--etcd-key=/etc/vecraft/tls/tls.key"
        - "--internal-cert=/etc/vecraft/tls/tls.crt"
        - "--internal-key=/etc/vecraft/tls/tls.key"
        - "--internal-ca=/etc/vecraft/tls/ca.crt"
        - "--internal-name=internal.again.data.vecraft"
        - "--zone=$(NODE_NAME)"
        - "--data=/var/lib/vecraft"
        - "--listen=0.0.0.0:9000"
        - "--advertise=$(POD_NAME).again-storage.data.svc.cluster.local:9000"
        - "--restore-from=s3://backups/safe?region=eu-west-1"
        - "--restore-credentials=/etc/vecraft/restore"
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
          value: "-XX:MaxRAMPercentage=40 -Dsun.net.inetaddr.ttl=5 -Dsun.net.inetaddr.negative.ttl=1"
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
        name: "storage"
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
            cpu: "50m"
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
        - mountPath: "/var/lib/vecraft"
          name: "data"
        - mountPath: "/etc/vecraft/restore"
          name: "restore"
          readOnly: true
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
            app.kubernetes.io/component: "storage"
            app.kubernetes.io/instance: "again"
            app.kubernetes.io/name: "vecraft"
        maxSkew: 1
        topologyKey: "topology.kubernetes.io/zone"
        whenUnsatisfiable: "ScheduleAnyway"
      volumes:
      - name: "restore"
        secret:
          defaultMode: 288
          optional: true
          secretName: "archive"
      - name: "tls"
        secret:
          defaultMode: 288
          secretName: "again-storage-certificate"
      - emptyDir: {}
        name: "tmp"
  updateStrategy:
    type: "OnDelete"
  volumeClaimTemplates:
  - apiVersion: "v1"
    kind: "PersistentVolumeClaim"
    metadata:
      labels:
        app.kubernetes.io/component: "storage"
        app.kubernetes.io/instance: "again"
        app.kubernetes.io/managed-by: "vecraft-operator"
        app.kubernetes.io/name: "vecraft"
      name: "data"
    spec:
      accessModes:
      - "ReadWriteOnce"
      resources:
        requests:
          storage: "10Gi"
      volumeMode: "Filesystem"
