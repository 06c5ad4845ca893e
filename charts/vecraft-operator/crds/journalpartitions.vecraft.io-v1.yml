# Generated from the types in crds; e2e/run generate renews it.
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "journalpartitions.vecraft.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "vecraft.io"
  names:
    kind: "JournalPartition"
    plural: "journalpartitions"
    shortNames:
    - "vjp"
    singular: "journalpartition"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      type: "string"
    - jsonPath: ".spec.partition"
      name: "Partition"
      type: "integer"
    - jsonPath: ".spec.role"
      name: "Role"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Placed')].status"
      name: "Placed"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].reason"
      name: "Reason"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.leader"
      name: "Leader"
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              cluster:
                description: "Name of the VecraftCluster, in the same namespace."
                type: "string"
              partition:
                description: "Number of the partition, which timestamps contain."
                maximum: 255.0
                minimum: 0.0
                type: "integer"
              replicas:
                description: "Journal nodes with a replica; when absent, 3 with dedicated\
                  \ nodes or data nodes, else all of the cluster's. A number keeps\
                  \ the partition off the data nodes."
                maximum: 9.0
                minimum: 1.0
                type: "integer"
              role:
                description: "Kind of the records in it: Data, Transaction or System."
                enum:
                - "Data"
                - "System"
                - "Transaction"
                type: "string"
              storage:
                description: "Dedicated journal nodes, a StatefulSet for this partition;\
                  \ those of the cluster when absent. The partition accepts writes\
                  \ while it moves."
                properties:
                  pods:
                    description: "Settings of the journal nodes, in addition to spec.pods\
                      \ of the cluster."
                    properties:
                      affinity:
                        description: "Affinity to nodes and other Pods. Without podAntiAffinity,\
                          \ Pods of a role prefer different nodes."
                        properties:
                          nodeAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                      type: "object"
                                    weight:
                                      type: "integer"
                                      maximum: 2147483647
                                      minimum: -2147483647
                                  type: "object"
                                type: "array"
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                      type: "object"
                                    type: "array"
                                type: "object"
                            type: "object"
                          podAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: "string"
                                                  operator:
                                                    type: "string"
                                                  values:
                                                    items:
                                                      type: "string"
                                                    type: "array"
                                                type: "object"
                                              type: "array"
                                            matchLabels:
                                              additionalProperties:
                                                type: "string"
                                              type: "object"
                                          type: "object"
                                        matchLabelKeys:
                                          items:
                                            type: "string"
                                          type: "array"
                                        mismatchLabelKeys:
                                          items:
                                            type: "string"
                                          type: "array"
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: "string"
                                                  operator:
                                                    type: "string"
                                                  values:
                                                    items:
                                                      type: "string"
                                                    type: "array"
                                                type: "object"
                                              type: "array"
                                            matchLabels:
                                              additionalProperties:
                                                type: "string"
                                              type: "object"
                                          type: "object"
                                        namespaces:
                                          items:
                                            type: "string"
                                          type: "array"
                                        topologyKey:
                                          type: "string"
                                      type: "object"
                                    weight:
                                      type: "integer"
                                      maximum: 2147483647
                                      minimum: -2147483647
                                  type: "object"
                                type: "array"
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      type: "string"
                                  type: "object"
                                type: "array"
                            type: "object"
                          podAntiAffinity:
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: "string"
                                                  operator:
                                                    type: "string"
                                                  values:
                                                    items:
                                                      type: "string"
                                                    type: "array"
                                                type: "object"
                                              type: "array"
                                            matchLabels:
                                              additionalProperties:
                                                type: "string"
                                              type: "object"
                                          type: "object"
                                        matchLabelKeys:
                                          items:
                                            type: "string"
                                          type: "array"
                                        mismatchLabelKeys:
                                          items:
                                            type: "string"
                                          type: "array"
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: "string"
                                                  operator:
                                                    type: "string"
                                                  values:
                                                    items:
                                                      type: "string"
                                                    type: "array"
                                                type: "object"
                                              type: "array"
                                            matchLabels:
                                              additionalProperties:
                                                type: "string"
                                              type: "object"
                                          type: "object"
                                        namespaces:
                                          items:
                                            type: "string"
                                          type: "array"
                                        topologyKey:
                                          type: "string"
                                      type: "object"
                                    weight:
                                      type: "integer"
                                      maximum: 2147483647
                                      minimum: -2147483647
                                  type: "object"
                                type: "array"
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      type: "string"
                                  type: "object"
                                type: "array"
                            type: "object"
                        type: "object"
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Additional annotations."
                        type: "object"
                      env:
                        description: "Additional environment variables. JDK_JAVA_OPTIONS\
                          \ is appended to the operator's."
                        items:
                          properties:
                            name:
                              type: "string"
                            value:
                              type: "string"
                            valueFrom:
                              properties:
                                configMapKeyRef:
                                  properties:
                                    key:
                                      type: "string"
                                    name:
                                      type: "string"
                                    optional:
                                      type: "boolean"
                                  type: "object"
                                fieldRef:
                                  properties:
                                    apiVersion:
                                      type: "string"
                                    fieldPath:
                                      type: "string"
                                  type: "object"
                                fileKeyRef:
                                  properties:
                                    key:
                                      type: "string"
                                    optional:
                                      type: "boolean"
                                    path:
                                      type: "string"
                                    volumeName:
                                      type: "string"
                                  type: "object"
                                resourceFieldRef:
                                  properties:
                                    containerName:
                                      type: "string"
                                    divisor:
                                      anyOf:
                                      - type: "integer"
                                      - type: "string"
                                      x-kubernetes-int-or-string: true
                                      pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$"
                                    resource:
                                      type: "string"
                                  type: "object"
                                secretKeyRef:
                                  properties:
                                    key:
                                      type: "string"
                                    name:
                                      type: "string"
                                    optional:
                                      type: "boolean"
                                  type: "object"
                              type: "object"
                          type: "object"
                        maxItems: 64
                        type: "array"
                      imagePullSecrets:
                        description: "Secrets with credentials of image registries."
                        items:
                          properties:
                            name:
                              type: "string"
                          type: "object"
                        maxItems: 16
                        type: "array"
                      labels:
                        additionalProperties:
                          type: "string"
                        description: "Additional labels."
                        maxProperties: 64
                        type: "object"
                      nodeSelector:
                        additionalProperties:
                          type: "string"
                        description: "Labels of the nodes that the Pods run on."
                        type: "object"
                      platformUser:
                        description: "Leave runAsUser, runAsGroup and fsGroup to the\
                          \ platform, as OpenShift requires. They are 65532 otherwise."
                        type: "boolean"
                      priorityClassName:
                        description: "PriorityClass of the Pods."
                        type: "string"
                      tolerations:
                        description: "Taints of nodes that the Pods tolerate."
                        items:
                          properties:
                            effect:
                              type: "string"
                            key:
                              type: "string"
                            operator:
                              type: "string"
                            tolerationSeconds:
                              type: "integer"
                              maximum: 9007199254740991
                              minimum: -9007199254740991
                            value:
                              type: "string"
                          type: "object"
                        type: "array"
                      volumeMounts:
                        description: "Where the further volumes are mounted."
                        items:
                          properties:
                            bindMountOptions:
                              items:
                                type: "string"
                              type: "array"
                            mountPath:
                              type: "string"
                            mountPropagation:
                              type: "string"
                            name:
                              type: "string"
                            readOnly:
                              type: "boolean"
                            recursiveReadOnly:
                              type: "string"
                            subPath:
                              type: "string"
                            subPathExpr:
                              type: "string"
                          type: "object"
                        maxItems: 32
                        type: "array"
                      volumes:
                        description: "Further volumes, each with a name and a secret,\
                          \ configMap, persistentVolumeClaim, emptyDir, image or csi."
                        items:
                          properties:
                            configMap:
                              properties:
                                defaultMode:
                                  type: "integer"
                                  maximum: 2147483647
                                  minimum: -2147483647
                                defaultUser:
                                  type: "integer"
                                  maximum: 2147483647
                                  minimum: -2147483647
                                items:
                                  items:
                                    properties:
                                      key:
                                        type: "string"
                                      mode:
                                        type: "integer"
                                        maximum: 2147483647
                                        minimum: -2147483647
                                      path:
                                        type: "string"
                                      user:
                                        type: "integer"
                                        maximum: 2147483647
                                        minimum: -2147483647
                                    type: "object"
                                  type: "array"
                                name:
                                  type: "string"
                                optional:
                                  type: "boolean"
                              type: "object"
                            csi:
                              properties:
                                driver:
                                  type: "string"
                                fsType:
                                  type: "string"
                                nodePublishSecretRef:
                                  properties:
                                    name:
                                      type: "string"
                                  type: "object"
                                readOnly:
                                  type: "boolean"
                                volumeAttributes:
                                  additionalProperties:
                                    type: "string"
                                  type: "object"
                              type: "object"
                            emptyDir:
                              properties:
                                medium:
                                  type: "string"
                                mode:
                                  type: "integer"
                                  maximum: 2147483647
                                  minimum: -2147483647
                                sizeLimit:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  x-kubernetes-int-or-string: true
                                  pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$"
                              type: "object"
                            image:
                              properties:
                                pullPolicy:
                                  type: "string"
                                reference:
                                  type: "string"
                              type: "object"
                            name:
                              pattern: "^[a-z0-9]([-a-z0-9]{0,50}[a-z0-9])?$"
                              type: "string"
                            persistentVolumeClaim:
                              properties:
                                claimName:
                                  type: "string"
                                readOnly:
                                  type: "boolean"
                              type: "object"
                            secret:
                              properties:
                                defaultMode:
                                  type: "integer"
                                  maximum: 2147483647
                                  minimum: -2147483647
                                defaultUser:
                                  type: "integer"
                                  maximum: 2147483647
                                  minimum: -2147483647
                                items:
                                  items:
                                    properties:
                                      key:
                                        type: "string"
                                      mode:
                                        type: "integer"
                                        maximum: 2147483647
                                        minimum: -2147483647
                                      path:
                                        type: "string"
                                      user:
                                        type: "integer"
                                        maximum: 2147483647
                                        minimum: -2147483647
                                    type: "object"
                                  type: "array"
                                optional:
                                  type: "boolean"
                                secretName:
                                  type: "string"
                              type: "object"
                          required:
                          - "name"
                          type: "object"
                        maxItems: 16
                        type: "array"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "the operator sets the labels app.kubernetes.io/name,\
                        \ instance, component and managed-by"
                      rule: "!has(self.labels) || self.labels.all(l, !(l in ['app.kubernetes.io/name',\
                        \ 'app.kubernetes.io/instance', 'app.kubernetes.io/component',\
                        \ 'app.kubernetes.io/managed-by']))"
                    - message: "the operator sets the variables POD_NAME, POD_IP,\
                        \ NODE_NAME and ETCD_USER"
                      rule: "!has(self.env) || self.env.all(e, !(e.name in ['POD_NAME',\
                        \ 'POD_IP', 'NODE_NAME', 'ETCD_USER']))"
                  resources:
                    description: "Requests and limits of each journal node."
                    properties:
                      claims:
                        items:
                          properties:
                            name:
                              type: "string"
                            request:
                              type: "string"
                          type: "object"
                        type: "array"
                      limits:
                        additionalProperties:
                          anyOf:
                          - type: "integer"
                          - type: "string"
                          x-kubernetes-int-or-string: true
                          pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$"
                        type: "object"
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: "integer"
                          - type: "string"
                          x-kubernetes-int-or-string: true
                          pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$"
                        type: "object"
                    type: "object"
                  volume:
                    default:
                      size: "10Gi"
                    description: "Volume of each journal node, 1Gi or more."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Annotations of the claims."
                        type: "object"
                      labels:
                        additionalProperties:
                          type: "string"
                        description: "Additional labels of the claims."
                        type: "object"
                      size:
                        anyOf:
                        - type: "integer"
                        - type: "string"
                        default: "10Gi"
                        description: "Size of each volume; can grow where the StorageClass\
                          \ allows it."
                        x-kubernetes-int-or-string: true
                        pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$"
                      storageClass:
                        description: "StorageClass of the volumes; the default one\
                          \ when absent; cannot be changed."
                        maxLength: 253
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "size must be greater than 0"
                      rule: "quantity(string(self.size)).isGreaterThan(quantity('0'))"
                    - message: "storageClass cannot be changed: volumes are not moved"
                      rule: "has(self.storageClass) == has(oldSelf.storageClass) &&\
                        \ (!has(self.storageClass) || self.storageClass == oldSelf.storageClass)"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".volume.size"
                  message: "a journal node needs a volume of 1Gi or more"
                  optionalOldSelf: true
                  rule: "oldSelf.hasValue() || quantity(string(self.volume.size)).compareTo(quantity('1Gi'))\
                    \ >= 0"
            required:
            - "cluster"
            - "partition"
            - "role"
            type: "object"
            x-kubernetes-validations:
            - message: "cluster, partition and role cannot be changed: the operator\
                \ creates these resources"
              rule: "self.cluster == oldSelf.cluster && self.partition == oldSelf.partition\
                \ && self.role == oldSelf.role"
            - message: "the System partition is on all journal nodes of the cluster,\
                \ because they form the clock group"
              rule: "self.role != 'System' || (!has(self.replicas) && !has(self.storage))"
            - message: "replicas cannot be changed while the partition has dedicated\
                \ nodes: remove storage first"
              rule: "!has(self.storage) || !has(oldSelf.storage) || (has(self.replicas)\
                \ ? self.replicas : 3) == (has(oldSelf.replicas) ? oldSelf.replicas\
                \ : 3)"
          status:
            properties:
              conditions:
                description: "Ready, Placed."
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
              leader:
                description: "Journal node that leads the partition."
                type: "string"
              observedGeneration:
                description: "Generation of the specification that the last pass processed."
                type: "integer"
              replicas:
                description: "Journal nodes with a replica."
                items:
                  type: "string"
                type: "array"
            type: "object"
            default:
              observedGeneration: -1
        required:
        - "spec"
        type: "object"
    served: true
    storage: true
    subresources:
      status: {}
