# should have at least 1 items
apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata: {name: bad}
spec: {cluster: main, grants: [], secretName: a}
