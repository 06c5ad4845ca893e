# each of grants is a role
apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata: {name: bad}
spec: {cluster: main, grants: [":docs"], secretName: a}
