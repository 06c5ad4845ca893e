# should be greater than or equal to 4
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata: {name: bad}
spec: {cluster: main, vector: {dimension: 3}, index: {efConstruction: 3}}
