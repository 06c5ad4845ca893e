apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata: {name: local-model}
spec: {cluster: main, vector: {dimension: 384}, embedding: {provider: ONNX, model: intfloat/e5-small-v2, options: {queryPrefix: "query: "}}}
