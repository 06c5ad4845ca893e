---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  labels:
    app.kubernetes.io/component: "journal"
    app.kubernetes.io/instance: "main"
    app.kubernetes.io/managed-by: "vecraft-operator"
    app.kubernetes.io/name: "vecraft"
  name: "main-journal"
  namespace: "data"
  ownerReferences:
  - apiVersion: "vecraft.io/v1alpha1"
    kind: "VecraftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "main"
    uid: "11111111-1111-1111-1111-111111111111"
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: "Retain"
    whenScaled: "Retain"
  podManagementPolicy: "Parallel"
  replicas: 3
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      app.kubernetes.io/component: "journal"
      app.kubernetes.io/instance: "main"
      app.kubernetes.io/name: "vecraft"
  serviceName: "main-journal"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: "journal"
        app.kubernetes.io/instance: "main"
        app.kubernetes.io/managed-by: "vecraft-operator"
        app.kubernetes.io/name: "vecraft"
        vecraft.io/gateway: "true"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: "journal"
                  app.kubernetes.io/instance: "main"
                  app.kubernetes.io/name: "vecraft"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
      automountServiceAccountToken: false
      containers:
      - args:
        - "serve"
        - "--name=$(POD_NAME)"
        - "--ops=0.0.0.0:9002"
        - "--etcd=https://localhost:2379"
        - "--etcd-namespace=/vecraft/data/main/"
        - "--etcd-ca=/etc/vecraft/tls/ca.crt"
        - "--etcd-cert=/etc/vecraft/tls/tls.crt"
        - "--etcd-key=/etc/vecraft/tls/tls.key"
        - "--internal-cert=/etc/vecraft/tls/tls.crt"
        - "--internal-key=/etc/vecraft/tls/tls.key"
        - "--internal-ca=/etc/vecraft/tls/ca.crt"
        - "--internal-name=internal.main.data.vecraft"
        - "--data=/var/lib/vecraft"
        - "--listen=0.0.0.0:9000"
        - "--advertise=$(POD_NAME).main-journal.data.svc.cluster.local:9000"
        - "--members=main-journal-0=main-journal-0.main-journal.data.svc.cluster.local:9000/main-journal-0.main-journal.data.svc.cluster.local:9001,main-journal-1=main-journal-1.main-journal.data.svc.cluster.local:9000/main-journal-1.main-journal.data.svc.cluster.local:9001,main-journal-2=main-journal-2.main-journal.data.svc.cluster.local:9000/main-journal-2.main-journal.data.svc.cluster.local:9001"
        - "--data-partitions=1"
        - "--zone=$(NODE_NAME)"
        - "--host=0.0.0.0"
        - "--port=8750"
        - "--admin-key-file=/etc/vecraft/key/key"
        - "--replicas=2"
        - "--grace-s=300"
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
        - name: "VECRAFT_JOIN"
          value: "main-journal-0.main-journal.data.svc.cluster.local:9000,main-journal-1.main-journal.data.svc.cluster.local:9000,main-journal-2.main-journal.data.svc.cluster.local:9000,main-journal-3.main-journal.data.svc.cluster.local:9000,main-journal-4.main-journal.data.svc.cluster.local:9000"
        - name: "VECRAFT_RAFT"
          value: "$(POD_NAME).main-journal.data.svc.cluster.local:9001"
        envFrom:
        - configMapRef:
            name: "main-stop"
            optional: true
        image: "vecraft:1"
        imagePullPolicy: "IfNotPresent"
        lifecycle:
          preStop:
            sleep:
              seconds: 5
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: "/healthz"
            port: 9002
            scheme: "HTTP"
          periodSeconds: 5
          successThreshold: 1
          timeoutSeconds: 5
        name: "journal"
        ports:
        - containerPort: 9000
          name: "internal"
          protocol: "TCP"
        - containerPort: 9001
          name: "replication"
          protocol: "TCP"
        - containerPort: 8750
          name: "http"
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
          limits:
            memory: "2Gi"
          requests:
            memory: "2Gi"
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
        - mountPath: "/etc/vecraft/key"
          name: "key"
          readOnly: true
        - mountPath: "/etc/vecraft/tls"
          name: "tls"
          readOnly: true
        - mountPath: "/tmp"
          name: "tmp"
      enableServiceLinks: false
      initContainers:
      - args:
        - "--name=$(POD_NAME)"
        - "--data-dir=/var/lib/vecraft/etcd"
        - "--listen-client-urls=https://0.0.0.0:2379"
        - "--advertise-client-urls=https://$(POD_NAME).main-journal.data.svc.cluster.local:2379"
        - "--listen-peer-urls=https://0.0.0.0:2380"
        - "--initial-advertise-peer-urls=https://$(POD_NAME).main-journal.data.svc.cluster.local:2380"
        - "--initial-cluster-token=main-11111111-1111-1111-1111-111111111111"
        - "--listen-metrics-urls=http://0.0.0.0:2381"
        - "--cert-file=/etc/vecraft/tls/tls.crt"
        - "--key-file=/etc/vecraft/tls/tls.key"
        - "--trusted-ca-file=/etc/vecraft/tls/ca.crt"
        - "--client-cert-auth"
        - "--peer-cert-file=/etc/vecraft/tls/tls.crt"
        - "--peer-key-file=/etc/vecraft/tls/tls.key"
        - "--peer-trusted-ca-file=/etc/vecraft/tls/ca.crt"
        - "--peer-client-cert-auth"
        - "--auto-compaction-mode=periodic"
        - "--auto-compaction-retention=1h"
        - "--log-level=warn"
        command:
        - "/usr/local/bin/etcd"
        env:
        - name: "POD_NAME"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.name"
        envFrom:
        - configMapRef:
            name: "main-etcd-start"
        image: "quay.io/coreos/etcd:v3.6.8"
        imagePullPolicy: "IfNotPresent"
        livenessProbe:
          failureThreshold: 8
          httpGet:
            path: "/livez"
            port: 2381
            scheme: "HTTP"
          initialDelaySeconds: 300
          periodSeconds: 5
          successThreshold: 1
          timeoutSeconds: 5
        name: "etcd"
        ports:
        - containerPort: 2379
          name: "client"
          protocol: "TCP"
        - containerPort: 2380
          name: "peer"
          protocol: "TCP"
        - containerPort: 2381
          name: "etcd-ops"
          protocol: "TCP"
        resources:
          requests:
            cpu: "50m"
        restartPolicy: "Always"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
        terminationMessagePolicy: "FallbackToLogsOnError"
        volumeMounts:
        - mountPath: "/var/lib/vecraft"
          name: "data"
        - mountPath: "/etc/vecraft/tls"
          name: "etcd-member"
          readOnly: true
        - mountPath: "/tmp"
          name: "tmp"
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
            app.kubernetes.io/component: "journal"
            app.kubernetes.io/instance: "main"
            app.kubernetes.io/name: "vecraft"
        maxSkew: 1
        topologyKey: "topology.kubernetes.io/zone"
        whenUnsatisfiable: "ScheduleAnyway"
      volumes:
      - name: "key"
        secret:
          defaultMode: 288
          secretName: "main-bootstrap-key"
      - name: "tls"
        secret:
          defaultMode: 288
          secretName: "main-journal-certificate"
      - emptyDir: {}
        name: "tmp"
      - name: "etcd-member"
        secret:
          defaultMode: 288
          secretName: "main-etcd-certificate"
  updateStrategy:
    type: "OnDelete"
  volumeClaimTemplates:
  - apiVersion: "v1"
    kind: "PersistentVolumeClaim"
    metadata:
      annotations:
        vecraft.io/founders: "3"
        vecraft.io/layout: "compact"
      labels:
        app.kubernetes.io/component: "journal"
        app.kubernetes.io/instance: "main"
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
