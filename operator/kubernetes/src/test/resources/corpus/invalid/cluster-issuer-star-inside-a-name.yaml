# each of maxGrants is a role
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: bad}
spec: {image: "vecraft:1", authentication: {issuers: [{name: a, kind: Kubernetes, maxGrants: ["read:a*b"]}]}}
