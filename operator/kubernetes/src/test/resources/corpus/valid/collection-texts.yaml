apiVersion: vecraft.io/v1alpha1
kind: Collection
metadata: {name: texts}
spec:
  cluster: main
  name: "My Notes, 100% #1"
  textFields: {title: {weight: 2}, text: {language: german}}
  vectors: {image: {dimension: 512, metric: dot}, terms: {kind: sparse, weighting: idf}}
  tenancy: true
  tenantQuotas: {"*": {records: 1000, bytes: 10000000000, requestsPerSecond: 50}, acme: {}}
  reranker: {provider: service, url: "https://api.cohere.com/v2/rerank", model: rerank-v3.5, apiKey: cohere}
  ttl: {field: expires_at, defaultSeconds: 3600}
