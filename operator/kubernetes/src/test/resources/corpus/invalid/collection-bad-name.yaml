# the name of a collection has 1 to 255 bytes
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata: {name: bad}
spec: {cluster: main, name: docs/2024, vector: {dimension: 3}}
