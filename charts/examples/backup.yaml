# Exports the collection of small.yaml to a volume every night; docs/operations/runbook.md describes what an export keeps. Needs a key:
#   kubectl create secret generic backup-key --from-literal=key=$(./vecraft key create backup --grant read)
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backup
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 5Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
            # One container for each collection.
            - name: documents
              image: vecraft:dev
              # Each Job writes another file, which appears when it is complete.
              args: [export, documents, "/backup/$(JOB)-documents.jsonl"]
              env:
                - name: JOB
                  valueFrom:
                    fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-name']"}
                # With gateway.tls: https, and VECRAFT_CA_CERT with ca.crt of the ConfigMap small-gateway-ca.
                - name: VECRAFT_ENDPOINT
                  value: http://small-gateway:8750
                - name: VECRAFT_API_KEY
                  valueFrom:
                    secretKeyRef: {name: backup-key, key: key}
              resources:
                requests: {cpu: 50m, memory: 256Mi}
                limits: {memory: 512Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: backup, mountPath: /backup}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: backup
              persistentVolumeClaim: {claimName: backup}
            - name: tmp
              emptyDir: {}
