# Gateways that may ask two services for vectors of texts, with keys of a Secret.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: texts, namespace: data, uid: 44444444-4444-4444-4444-444444444444, generation: 1}
spec:
  image: vecraft:1
  etcd: {external: {endpoints: ["http://etcd.example.org:2379"]}}
  gateway:
    embedding:
      allowedUrls: ["https://embeddings.example.org/v1", "http://models.data.svc:8080"]
      secret: embedding-keys
    models: [Xenova/all-MiniLM-L6-v2]
    console: false
    qdrant: true
