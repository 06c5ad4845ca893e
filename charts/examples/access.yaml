# Two ways into the cluster of small.yaml: a key in a Secret, and a Pod that has no stored secret.
# The second needs an issuer in the cluster:
#   kubectl patch vecraftcluster small --type merge \
#     -p '{"spec": {"authentication": {"issuers": [{"name": "k8s", "kind": "Kubernetes", "maxGrants": ["write"]}]}}}'
apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata:
  name: documents-writer
spec:
  cluster: small
  grants: ["write:documents"]
  secretName: documents-writer
  rotateAfterDays: 90
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: indexer
---
apiVersion: vecraft.io/v1alpha1
kind: AccessPolicy
metadata:
  name: indexer
spec:
  cluster: small
  identities:
    # ISSUER:NAMESPACE/ACCOUNT
    - name: k8s:default/indexer
      grants: ["write:documents"]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: indexer
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: indexer
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: write
          image: vecraft:dev
          args: [patch, documents, '--filter={"category": "new"}', '--metadata={"category": "seen"}']
          env:
            - {name: VECRAFT_ENDPOINT, value: "http://small-gateway:8750"}
            - {name: VECRAFT_TOKEN_FILE, value: /var/run/vecraft/token}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: token, mountPath: /var/run/vecraft, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: read
          image: vecraft:dev
          args: [search, documents, "--vector=1,0,0", '--filter={"category": "seen"}', --level=strong, --json]
          env:
            - {name: VECRAFT_ENDPOINT, value: "http://small-gateway:8750"}
            - {name: VECRAFT_TOKEN_FILE, value: /var/run/vecraft/token}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: token, mountPath: /var/run/vecraft, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: token
          projected:
            sources:
              # The token of a deleted Pod works until it ends, so it is short-lived.
              - serviceAccountToken: {audience: vecraft, expirationSeconds: 600, path: token}
        - name: tmp
          emptyDir: {}
