apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata: {name: everything}
spec: {cluster: main, grants: ["write:docs", "read:log-*", "search:docs/t42"], secretName: docs.writer, rotateAfterDays: 90, overlapHours: 0, rotationSerial: 2}
