# needs issuer, and either keysUrl or publicKeys
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: bad}
spec: {image: "vecraft:1", authentication: {issuers: [{name: a, issuer: a, maxGrants: [read]}]}}
