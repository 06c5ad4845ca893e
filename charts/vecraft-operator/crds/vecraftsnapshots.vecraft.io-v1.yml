# Generated from the types in crds; e2e/run generate renews it.
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "vecraftsnapshots.vecraft.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "vecraft.io"
  names:
    kind: "VecraftSnapshot"
    plural: "vecraftsnapshots"
    shortNames:
    - "vsnap"
    singular: "vecraftsnapshot"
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
    - jsonPath: ".status.expires"
      name: "Expires"
      type: "string"
    - jsonPath: ".status.time"
      name: "Moment"
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              at:
                description: "The moment: a time such as 2026-01-31T12:00:00Z, or\
                  \ a version. Default: now."
                maxLength: 160
                minLength: 1
                type: "string"
              cluster:
                description: "Name of the VecraftCluster, in the same namespace."
                maxLength: 63
                type: "string"
              deletionPolicy:
                default: "Retain"
                description: "Whether the snapshot is retained or deleted with this\
                  \ resource: Retain or Delete."
                enum:
                - "Delete"
                - "Retain"
                type: "string"
              keepFor:
                description: "How long the snapshot is kept, such as 12h, 30d or 8w.\
                  \ Default: until it is deleted."
                maxLength: 6
                pattern: "^[1-9][0-9]{0,4}[smhdw]$"
                type: "string"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - message: "only deletionPolicy can be changed: create another snapshot"
              rule: "self.cluster == oldSelf.cluster && has(self.at) == has(oldSelf.at)\
                \ && (!has(self.at) || self.at == oldSelf.at) && has(self.keepFor)\
                \ == has(oldSelf.keepFor) && (!has(self.keepFor) || self.keepFor ==\
                \ oldSelf.keepFor)"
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
              expires:
                description: "When the cluster deletes the snapshot."
                type: "string"
              hlc:
                description: "The moment as a version."
                type: "string"
              name:
                description: "Name of the snapshot, for restores."
                type: "string"
              observedGeneration:
                description: "Generation of the specification that the last pass processed."
                type: "integer"
              time:
                description: "The moment."
                type: "string"
            type: "object"
            default:
              observedGeneration: -1
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "the name of a snapshot has 1 to 63 lower case letters, digits\
            \ and '-', begins with a letter, and is not 'latest'"
          rule: "self.metadata.name.matches('^[a-z][a-z0-9-]{0,62}$') && self.metadata.name\
            \ != 'latest'"
    served: true
    storage: true
    subresources:
      status: {}
