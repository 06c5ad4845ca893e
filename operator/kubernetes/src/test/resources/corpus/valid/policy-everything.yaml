apiVersion: vecraft.io/v1alpha1
kind: AccessPolicy
metadata: {name: everything}
spec:
  cluster: main
  roles:
    - name: by-group
      permissions: [records.read, collection.read]
      readFilter: {acl: {$in: $groups}}
  identities:
    - {name: ana, disabled: true}
    - {name: "k8s:shop/api", grants: ["write:docs"]}
  groups:
    - {name: team, grants: ["by-group:docs"], members: [ana, "k8s:shop/api"], owners: [ana]}
    - {name: sso/engineers, grants: [read]}
