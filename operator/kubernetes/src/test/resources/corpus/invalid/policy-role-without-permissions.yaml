# permissions: Required value
apiVersion: vecraft.io/v1alpha1
kind: AccessPolicy
metadata: {name: bad}
spec: {cluster: main, roles: [{name: reader}]}
