apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata: {name: least}
spec: {cluster: main, grants: [read], secretName: reader}
