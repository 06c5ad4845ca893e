# Three Pods with all roles.
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: main, namespace: data, uid: 11111111-1111-1111-1111-111111111111, generation: 1}
spec: {image: "vecraft:1", topology: Compact}
