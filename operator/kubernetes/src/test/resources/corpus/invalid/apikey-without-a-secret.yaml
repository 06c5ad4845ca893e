# secretName: Required value
apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata: {name: bad}
spec: {cluster: main, grants: [read]}
