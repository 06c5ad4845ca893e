# Generated from the types in crds; e2e/run generate renews it.
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "vecraftsnapshotschedules.vecraft.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "vecraft.io"
  names:
    kind: "VecraftSnapshotSchedule"
    plural: "vecraftsnapshotschedules"
    shortNames:
    - "vsched"
    singular: "vecraftsnapshotschedule"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      type: "string"
    - jsonPath: ".spec.schedule"
      name: "Schedule"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Late')].status"
      name: "Late"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.last"
      name: "Last"
      type: "date"
    - jsonPath: ".status.next"
      name: "Next"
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
              immediate:
                default: false
                description: "Whether the first run begins when the schedule is created."
                type: "boolean"
              keepFor:
                description: "How long each snapshot is kept, such as 12h, 30d or\
                  \ 8w. Default: without a limit."
                maxLength: 6
                pattern: "^[1-9][0-9]{0,4}[smhdw]$"
                type: "string"
              keepLast:
                description: "How many snapshots are kept. Default: all."
                maximum: 1000.0
                minimum: 1.0
                type: "integer"
              schedule:
                description: "Cron expression: minute, hour, day of month, month,\
                  \ day of week. '0 3 * * 0' is every Sunday at 3:00. Or @hourly,\
                  \ @daily, @weekly, @monthly, @yearly."
                maxLength: 100
                minLength: 1
                type: "string"
              suspend:
                default: false
                description: "Whether no run begins."
                type: "boolean"
              timeZone:
                description: "Time zone of the schedule, such as Europe/Berlin. Default:\
                  \ UTC."
                maxLength: 64
                minLength: 1
                type: "string"
            required:
            - "cluster"
            - "schedule"
            type: "object"
            x-kubernetes-validations:
            - message: "cluster cannot be changed: create another schedule"
              rule: "self.cluster == oldSelf.cluster"
          status:
            properties:
              conditions:
                description: "Ready, Late."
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
              last:
                description: "For when the last run was due."
                type: "string"
              next:
                description: "When the next run is due."
                type: "string"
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
        - message: "the name of a schedule has 1 to 48 lower case letters, digits\
            \ and '-', and begins with a letter: its snapshots are named after it"
          rule: "self.metadata.name.matches('^[a-z][a-z0-9-]{0,47}$')"
    served: true
    storage: true
    subresources:
      status: {}
