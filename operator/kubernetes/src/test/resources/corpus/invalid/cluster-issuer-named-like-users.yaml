# the name of an issuer is not u or cert
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: bad}
spec: {image: "vecraft:1", authentication: {issuers: [{name: u, kind: Kubernetes, maxGrants: [read]}]}}
