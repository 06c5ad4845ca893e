# another value of issuer
apiVersion: vecraft.io/v1alpha1
kind: VecraftCluster
metadata: {name: bad}
spec: {image: "vecraft:1", authentication: {issuers: [{name: a, issuer: a, keysUrl: "https://a.example.org/keys", maxGrants: [read]}, {name: b, issuer: a, keysUrl: "https://a.example.org/keys", maxGrants: [read]}]}}
