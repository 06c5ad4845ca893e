# Unsupported value: "All"
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: bad}
spec: {image: "vecraft:1", audit: {level: All}}
