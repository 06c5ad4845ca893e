# the name of an ApiKey has at most 63 characters
apiVersion: vecraft.io/v1alpha1
kind: ApiKey
metadata: {name: a-name-that-is-too-long-for-the-label-of-its-secret-by-some-characters}
spec: {cluster: main, grants: [read], secretName: a}
