# Copies a collection of an earlier moment from the cluster's archive into the cluster, beside the collection of today; docs/operations/runbook.md
# describes it. Replace the URL, the moment and the names. The first key may be replaced by one with the grant admin.
apiVersion: batch/v1
kind: Job
metadata:
  name: restore-collection
spec:
  # An interrupted restore leaves the collection documents-before-restoring; drop it before the next one.
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      # For a workload identity: name the cluster's archive.serviceAccount, and remove the two variables with keys of AWS below.
      # serviceAccountName: archive
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: restore
          image: vecraft:dev
          args:
            - collection
            - restore
            - documents
            - --from=s3://BUCKET/small?region=eu-west-1
            - --to=latest
            - --as=documents-before
            - --data=/data
          env:
            - name: VECRAFT_ENDPOINT
              value: http://small-gateway:8750
            - name: VECRAFT_API_KEY
              valueFrom:
                secretKeyRef: {name: small-bootstrap-key, key: key}
            - name: AWS_ACCESS_KEY_ID
              valueFrom:
                secretKeyRef: {name: archive, key: accessKeyId}
            - name: AWS_SECRET_ACCESS_KEY
              valueFrom:
                secretKeyRef: {name: archive, key: secretAccessKey}
            # Read only if the archive is encrypted.
            - name: VECRAFT_ARCHIVE_KEY_FILE
              value: /etc/vecraft/archive-key/keys
            # Read only if the store has a private authority.
            - name: AWS_CA_BUNDLE
              value: /etc/vecraft/archive/ca.crt
          # The collection is read into memory and into /data.
          resources:
            requests: {cpu: 50m, memory: 512Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: authority, mountPath: /etc/vecraft/archive, readOnly: true}
            - {name: keys, mountPath: /etc/vecraft/archive-key, readOnly: true}
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: authority
          secret: {secretName: archive, optional: true, items: [{key: ca.crt, path: ca.crt}]}
        - name: keys
          secret: {secretName: archive-keys, optional: true}
