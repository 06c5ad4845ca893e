# should be greater than or equal to 3
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: bad}
spec: {image: "vecraft:1", journal: {dataNodes: {replicas: 2}}}
