# Generated from the types in crds; e2e/run generate renews it.
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "apikeys.vecraft.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "vecraft.io"
  names:
    kind: "ApiKey"
    plural: "apikeys"
    shortNames:
    - "vkey"
    singular: "apikey"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      type: "string"
    - jsonPath: ".spec.secretName"
      name: "Secret"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].reason"
      name: "Reason"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.id"
      name: "Id"
      type: "string"
    - jsonPath: ".status.nextRotation"
      name: "Next rotation"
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
              fromSecret:
                description: "Read the key from the entry `key` of the Secret, and\
                  \ never write that Secret."
                type: "boolean"
              grants:
                description: "What the key may do, such as read or write:docs."
                items:
                  maxLength: 512
                  type: "string"
                maxItems: 64
                minItems: 1
                type: "array"
              overlapHours:
                default: 24
                description: "How long the former text still works after a rotation."
                maximum: 720.0
                minimum: 0.0
                type: "integer"
              rotateAfterDays:
                description: "Age at which the key is rotated. Default: only on demand."
                maximum: 3650.0
                minimum: 1.0
                type: "integer"
              rotationSerial:
                default: 0
                description: "Change it to rotate the key now, as to a date such as\
                  \ 202601311200."
                minimum: 0.0
                type: "integer"
                maximum: 9007199254740991
              secretName:
                description: "Secret that gets the entries `key` and `endpoint`; created\
                  \ if it does not exist."
                maxLength: 253
                pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
                type: "string"
            required:
            - "cluster"
            - "grants"
            - "secretName"
            type: "object"
            x-kubernetes-validations:
            - message: "a key from a given Secret is rotated by changing that Secret"
              rule: "!has(self.fromSecret) || !self.fromSecret || (!has(self.rotateAfterDays)\
                \ && self.rotationSerial == 0)"
            - message: "cluster and secretName cannot be changed: create another ApiKey"
              rule: "self.cluster == oldSelf.cluster && self.secretName == oldSelf.secretName"
            - message: "each of grants is a role, alone or followed by :COLLECTION,\
                \ :PREFIX* or :COLLECTION/TENANT"
              rule: "self.grants.all(g, g.matches('^[a-z][a-z0-9-]*(:([^:/*]+[*]?|[*])(/[A-Za-z0-9._:-]+)?)?$'))"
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
              id:
                description: "Id of the key, as the journal and the audit log name\
                  \ it."
                type: "string"
              nextRotation:
                description: "When the key is rotated next."
                type: "string"
              observedGeneration:
                description: "Generation of the specification that the last pass processed."
                type: "integer"
              previousExpires:
                description: "When the text from before that rotation ends."
                type: "string"
              rotated:
                description: "When the key was last rotated."
                type: "string"
            type: "object"
            default:
              observedGeneration: -1
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "the name of an ApiKey has at most 63 characters"
          rule: "self.metadata.name.size() <= 63"
    served: true
    storage: true
    subresources:
      status: {}
