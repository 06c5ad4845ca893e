# the provider ONNX needs model
apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata: {name: bad}
spec: {cluster: main, vector: {dimension: 3}, embedding: {provider: ONNX}}
