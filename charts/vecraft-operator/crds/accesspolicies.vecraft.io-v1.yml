# Generated from the types in crds; e2e/run generate renews it.
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "accesspolicies.vecraft.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "vecraft.io"
  names:
    kind: "AccessPolicy"
    plural: "accesspolicies"
    shortNames:
    - "vpolicy"
    singular: "accesspolicy"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].reason"
      name: "Reason"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].status"
      name: "Ready"
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              cluster:
                description: "Name of the VecraftCluster, in the same namespace."
                maxLength: 63
                type: "string"
              groups:
                description: "Groups."
                items:
                  properties:
                    grants:
                      description: "What its members may do."
                      items:
                        type: "string"
                      type: "array"
                    members:
                      description: "Names of identities."
                      items:
                        type: "string"
                      type: "array"
                    name:
                      description: "A name, or ISSUER/GROUP for a group that tokens\
                        \ name."
                      minLength: 1
                      type: "string"
                    owners:
                      description: "Names of the identities that own it."
                      items:
                        type: "string"
                      type: "array"
                  required:
                  - "name"
                  type: "object"
                type: "array"
              identities:
                description: "Users, and subjects of issuers."
                items:
                  properties:
                    disabled:
                      default: false
                      description: "Refuse all its credentials."
                      type: "boolean"
                    grants:
                      description: "What it may do, in addition to its groups."
                      items:
                        type: "string"
                      type: "array"
                    name:
                      description: "A login name, or ISSUER:SUBJECT such as k8s:shop/api."
                      minLength: 1
                      type: "string"
                  required:
                  - "name"
                  type: "object"
                type: "array"
                x-kubernetes-list-type: "map"
                x-kubernetes-list-map-keys:
                - "name"
              roles:
                description: "Custom roles."
                items:
                  properties:
                    name:
                      description: "What grants call it; not the name of a predefined\
                        \ role."
                      pattern: "^[a-z][a-z0-9-]{0,62}$"
                      type: "string"
                    permissions:
                      description: "Such as records.read."
                      items:
                        type: "string"
                      minItems: 1
                      type: "array"
                    readFilter:
                      description: "The filter that all reads of the role have."
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - "name"
                  - "permissions"
                  type: "object"
                type: "array"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - message: "cluster cannot be changed"
              rule: "self.cluster == oldSelf.cluster"
          status:
            properties:
              conditions:
                description: "Ready."
                items:
                  properties:
                    lastTransitionTime:
                      description: "When the status last changed."
                      type: "string"
                    message:
                      description: "Explanation for people."
                      type: "string"
                    observedGeneration:
                      description: "Generation of the specification that it describes."
                      type: "integer"
                    reason:
                      description: "Identifier for programs."
                      type: "string"
                    status:
                      description: "Whether the condition is true."
                      enum:
                      - "False"
                      - "True"
                      - "Unknown"
                      type: "string"
                    type:
                      description: "Ready, or one area."
                      type: "string"
                  required:
                  - "lastTransitionTime"
                  - "message"
                  - "reason"
                  - "status"
                  - "type"
                  type: "object"
                type: "array"
              observedGeneration:
                description: "Generation of the specification that the last pass processed."
                type: "integer"
            type: "object"
            default:
              observedGeneration: -1
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "the name of an AccessPolicy has at most 63 characters"
          rule: "self.metadata.name.size() <= 63"
    served: true
    storage: true
    subresources:
      status: {}
