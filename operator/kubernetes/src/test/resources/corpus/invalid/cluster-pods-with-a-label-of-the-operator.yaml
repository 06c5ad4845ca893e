# the operator sets the labels app.kubernetes.io/name, instance
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: bad}
spec: {image: "vecraft:1", pods: {labels: {app.kubernetes.io/name: other}}}
