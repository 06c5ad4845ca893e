apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata: {name: texts}
spec:
  cluster: main
  name: "My Notes, 100% #1"
  textFields: {title: {weight: 2}, text: {language: german}}
  vectors: {image: {dimension: 512, metric: dot}, terms: {kind: sparse, weighting: idf}}
  ttl: {field: expires_at, defaultSeconds: 3600}
