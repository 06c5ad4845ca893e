# an embedding needs vector
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata: {name: bad}
spec: {cluster: main, embedding: {provider: Hashing}}
