# Follows the table products into the cluster of small.yaml. The Secret shop-app has the URL of PostgreSQL, with its
# password, in the entry uri; CloudNativePG makes such a Secret. Prepare PostgreSQL as docs/guides/postgres.md says:
# until then the follower exits, and its log has the SQL for what is missing.
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata:
  name: products
spec:
  cluster: small
  textFields:
    text: {}
---
# The follower's position, and the rows that were refused.
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata:
  name: products-follow
spec:
  cluster: small
  timeTravelWindowSeconds: 60
---
apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata:
  name: products-follower
spec:
  cluster: small
  grants: ["write:products", "write:products-follow"]
  secretName: products-follower
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: products-follower
spec:
  # A slot has one reader.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: products-follower}
  template:
    metadata:
      labels: {app.kubernetes.io/name: products-follower}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: follower
          image: vecraft:dev
          args: [follow, run, products, --table=products, "--text=title,body"]
          env:
            - name: VECRAFT_SOURCE
              valueFrom: {secretKeyRef: {name: shop-app, key: uri}}
            - {name: VECRAFT_ENDPOINT, value: "http://small-gateway:8750"}
            - {name: VECRAFT_TOKEN_FILE, value: /var/run/vecraft/key}
            - {name: VECRAFT_HOST, value: 0.0.0.0}
            - {name: VECRAFT_PORT, value: "9002"}
            - {name: JAVA_TOOL_OPTIONS, value: -Xmx512m}
            # The follower skips a changed row that exceeds its heap. The image would exit, and meet the row again.
            - {name: _JAVA_OPTIONS, value: "-XX:-ExitOnOutOfMemoryError"}
          ports:
            - {name: metrics, containerPort: 9002}
          # No liveness probe: the follower retries by itself, and a restart mends nothing.
          readinessProbe:
            httpGet: {path: /healthz, port: metrics}
          resources:
            limits: {memory: 768Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: key, mountPath: /var/run/vecraft, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: key
          secret: {secretName: products-follower}
        - name: tmp
          emptyDir: {}
