# Generated from the types in crds; e2e/run generate renews it.
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "collections.vecraft.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "vecraft.io"
  names:
    kind: "Collection"
    plural: "collections"
    shortNames:
    - "vcol"
    singular: "collection"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      type: "string"
    - jsonPath: ".spec.shards"
      name: "Shards"
      type: "integer"
    - jsonPath: ".spec.vector.dimension"
      name: "Dimension"
      type: "integer"
    - jsonPath: ".spec.vector.metric"
      name: "Metric"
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
              adopt:
                description: "Take over an existing collection that a client has created,\
                  \ or whose resource is gone."
                type: "boolean"
              audit:
                description: "What the audit log records: reads is each read, results\
                  \ also what it returned. The level of the cluster holds if it is\
                  \ higher."
                enum:
                - "access"
                - "reads"
                - "results"
                type: "string"
              cluster:
                description: "Name of the VecraftCluster, in the same namespace."
                type: "string"
              deletionPolicy:
                default: "Retain"
                description: "Whether records are retained or deleted with this resource:\
                  \ Retain or Delete."
                enum:
                - "Delete"
                - "Retain"
                type: "string"
              embedding:
                description: "Converts texts to vectors; when absent, records contain\
                  \ their vectors. After a change the stored texts are embedded again,\
                  \ and then the new model serves."
                properties:
                  apiKey:
                    description: "Name of the entry of the Secret in spec.gateway.embedding.secret\
                      \ of the cluster whose content is sent as the API key; none\
                      \ is sent when absent. Never the key itself."
                    maxLength: 63
                    minLength: 1
                    type: "string"
                  dimension:
                    description: "Number of components of its vectors; vector.dimension\
                      \ when absent."
                    maximum: 65536.0
                    minimum: 1.0
                    type: "integer"
                  model:
                    description: "Name of the model at the service, or one of spec.gateway.models\
                      \ of the cluster."
                    maxLength: 256
                    minLength: 1
                    type: "string"
                  options:
                    description: "Settings of an ONNX model in place of those of its\
                      \ files."
                    properties:
                      doLowerCase:
                        description: "Whether texts are put in lower case."
                        type: "boolean"
                      documentPrefix:
                        description: "Is put before the text of each record."
                        maxLength: 2048
                        type: "string"
                      includePrompt:
                        description: "False leaves the prefix out of the mean or the\
                          \ maximum."
                        type: "boolean"
                      maxTokens:
                        description: "Tokens after which a text is cut."
                        minimum: 1.0
                        type: "integer"
                        maximum: 2147483647
                      normalize:
                        description: "Whether vectors get the length 1."
                        type: "boolean"
                      pooling:
                        description: "How the vectors of tokens become one: mean,\
                          \ cls, max, last or model."
                        maxLength: 8
                        pattern: "^(mean|cls|max|last|model)$"
                        type: "string"
                      precision:
                        description: "The precision in which the model runs: float32\
                          \ or int8."
                        maxLength: 7
                        pattern: "^(float32|int8)$"
                        type: "string"
                      queryPrefix:
                        description: "Is put before each query."
                        maxLength: 2048
                        type: "string"
                      truncateDim:
                        description: "How many of a vector's first numbers are kept;\
                          \ it is the collection's dimension."
                        minimum: 1.0
                        type: "integer"
                        maximum: 2147483647
                      truncationSide:
                        description: "Where a long text is cut: right, or left, which\
                          \ keeps its end."
                        maxLength: 5
                        pattern: "^(left|right)$"
                        type: "string"
                    type: "object"
                  passages:
                    description: "Splits long texts into passages, each with a vector;\
                      \ {} takes the defaults."
                    properties:
                      tokens:
                        description: "The most tokens of a passage; 256 when absent,\
                          \ or as many as the model reads."
                        maximum: 32768.0
                        minimum: 8.0
                        type: "integer"
                    type: "object"
                  provider:
                    description: "Hashing, which is built in and compares words and\
                      \ parts of words; OpenAI, a service with the OpenAI API; or\
                      \ ONNX, a model that runs in the gateways."
                    enum:
                    - "Hashing"
                    - "ONNX"
                    - "OpenAI"
                    type: "string"
                  sendDimension:
                    default: false
                    description: "Whether requests name the dimension, for models\
                      \ that can shorten their vectors."
                    type: "boolean"
                  url:
                    description: "URL of the service, at or below one of spec.gateway.embedding.allowedUrls\
                      \ of the cluster. The path /embeddings may be omitted: https://HOST,\
                      \ https://HOST/v1."
                    maxLength: 1024
                    minLength: 1
                    type: "string"
                required:
                - "provider"
                type: "object"
                x-kubernetes-validations:
                - message: "the provider OpenAI needs url and model"
                  rule: "self.provider != 'OpenAI' || (has(self.url) && has(self.model))"
                - message: "the provider Hashing is built in and calls no service:\
                    \ omit url, model, apiKey and sendDimension, or use OpenAI"
                  rule: "self.provider != 'Hashing' || !(has(self.url) || has(self.model)\
                    \ || has(self.apiKey) || self.sendDimension)"
                - message: "the provider ONNX needs model, and calls no service: omit\
                    \ url, apiKey and sendDimension"
                  rule: "self.provider != 'ONNX' || (has(self.model) && !(has(self.url)\
                    \ || has(self.apiKey) || self.sendDimension))"
                - message: "only the provider ONNX has options"
                  rule: "self.provider == 'ONNX' || !has(self.options)"
                - message: "url is http:// or https://, a host, and where needed a\
                    \ port, a path and ?api-version=VERSION, without user, fragment,\
                    \ '%', '..' or '//'"
                  rule: "!has(self.url) || [self.url].all(u, u.matches(r'^https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9._~:@+=,-]+)*/?([?]api-version=[A-Za-z0-9.-]+)?$')\
                    \ && !u.contains('..'))"
                - message: "apiKey is the name of an entry of the Secret in spec.gateway.embedding.secret\
                    \ of the cluster (letters, digits, '_', '-' and '.', not starting\
                    \ with '.'), never the key itself"
                  rule: "!has(self.apiKey) || self.apiKey.matches('^[A-Za-z0-9_-][A-Za-z0-9._-]*$')"
              index:
                default:
                  m: 16
                  efConstruction: 100
                description: "The graph over the vectors."
                properties:
                  efConstruction:
                    default: 100
                    description: "Candidates examined when a vector is inserted into\
                      \ the graph."
                    maximum: 10000.0
                    minimum: 4.0
                    type: "integer"
                  layout:
                    description: "Layout of the graph: compact; fast, which takes\
                      \ more memory; or auto, the fastest layout and encoding that\
                      \ fit the memory. When absent, a new collection gets auto, or\
                      \ compact with the encoding lvq8."
                    enum:
                    - "auto"
                    - "compact"
                    - "fast"
                    type: "string"
                  m:
                    default: 16
                    description: "Neighbours of a vector in the graph; cannot be changed."
                    maximum: 128.0
                    minimum: 2.0
                    type: "integer"
                type: "object"
                x-kubernetes-validations:
                - fieldPath: ".m"
                  message: "m cannot be changed"
                  rule: "self.m == oldSelf.m"
              name:
                description: "Name of the collection; that of the resource when absent."
                type: "string"
              replicas:
                description: "Replicas of each shard, on different storage nodes;\
                  \ spec.control.shardReplicas of the cluster when absent. Limited\
                  \ by the number of storage nodes."
                maximum: 100.0
                minimum: 1.0
                type: "integer"
              reranker:
                description: "Orders the hits of searches with rerank."
                properties:
                  apiKey:
                    description: "Name of the entry of the Secret in spec.gateway.embedding.secret\
                      \ of the cluster. Never the key itself."
                    pattern: "^[A-Za-z0-9_-][A-Za-z0-9._-]{0,62}$"
                    type: "string"
                  model:
                    description: "Name of the model at the service, or one of spec.gateway.models\
                      \ of the cluster."
                    maxLength: 256
                    minLength: 1
                    type: "string"
                  provider:
                    description: "onnx runs in the gateways; service has the API of\
                      \ Cohere and Jina; vllm; tei is text-embeddings-inference."
                    pattern: "^(onnx|service|vllm|tei)$"
                    type: "string"
                  url:
                    description: "Whole URL of the route, at or below one of spec.gateway.embedding.allowedUrls\
                      \ of the cluster."
                    maxLength: 1024
                    minLength: 1
                    type: "string"
                required:
                - "provider"
                type: "object"
              schema:
                additionalProperties:
                  enum:
                  - "bool"
                  - "datetime"
                  - "float"
                  - "integer"
                  - "keyword"
                  type: "string"
                description: "Declared fields of the metadata, with their types."
                type: "object"
              shards:
                default: 1
                description: "Shards; a change to more splits them."
                maximum: 256.0
                minimum: 1.0
                type: "integer"
              standbyEmbedding:
                description: "A second embedding that is kept ready, for a comparison\
                  \ or a rollback."
                properties:
                  apiKey:
                    description: "Name of the entry of the Secret in spec.gateway.embedding.secret\
                      \ of the cluster whose content is sent as the API key; none\
                      \ is sent when absent. Never the key itself."
                    maxLength: 63
                    minLength: 1
                    type: "string"
                  dimension:
                    description: "Number of components of its vectors; vector.dimension\
                      \ when absent."
                    maximum: 65536.0
                    minimum: 1.0
                    type: "integer"
                  model:
                    description: "Name of the model at the service, or one of spec.gateway.models\
                      \ of the cluster."
                    maxLength: 256
                    minLength: 1
                    type: "string"
                  options:
                    description: "Settings of an ONNX model in place of those of its\
                      \ files."
                    properties:
                      doLowerCase:
                        description: "Whether texts are put in lower case."
                        type: "boolean"
                      documentPrefix:
                        description: "Is put before the text of each record."
                        maxLength: 2048
                        type: "string"
                      includePrompt:
                        description: "False leaves the prefix out of the mean or the\
                          \ maximum."
                        type: "boolean"
                      maxTokens:
                        description: "Tokens after which a text is cut."
                        minimum: 1.0
                        type: "integer"
                        maximum: 2147483647
                      normalize:
                        description: "Whether vectors get the length 1."
                        type: "boolean"
                      pooling:
                        description: "How the vectors of tokens become one: mean,\
                          \ cls, max, last or model."
                        maxLength: 8
                        pattern: "^(mean|cls|max|last|model)$"
                        type: "string"
                      precision:
                        description: "The precision in which the model runs: float32\
                          \ or int8."
                        maxLength: 7
                        pattern: "^(float32|int8)$"
                        type: "string"
                      queryPrefix:
                        description: "Is put before each query."
                        maxLength: 2048
                        type: "string"
                      truncateDim:
                        description: "How many of a vector's first numbers are kept;\
                          \ it is the collection's dimension."
                        minimum: 1.0
                        type: "integer"
                        maximum: 2147483647
                      truncationSide:
                        description: "Where a long text is cut: right, or left, which\
                          \ keeps its end."
                        maxLength: 5
                        pattern: "^(left|right)$"
                        type: "string"
                    type: "object"
                  passages:
                    description: "Splits long texts into passages, each with a vector;\
                      \ {} takes the defaults."
                    properties:
                      tokens:
                        description: "The most tokens of a passage; 256 when absent,\
                          \ or as many as the model reads."
                        maximum: 32768.0
                        minimum: 8.0
                        type: "integer"
                    type: "object"
                  provider:
                    description: "Hashing, which is built in and compares words and\
                      \ parts of words; OpenAI, a service with the OpenAI API; or\
                      \ ONNX, a model that runs in the gateways."
                    enum:
                    - "Hashing"
                    - "ONNX"
                    - "OpenAI"
                    type: "string"
                  sendDimension:
                    default: false
                    description: "Whether requests name the dimension, for models\
                      \ that can shorten their vectors."
                    type: "boolean"
                  url:
                    description: "URL of the service, at or below one of spec.gateway.embedding.allowedUrls\
                      \ of the cluster. The path /embeddings may be omitted: https://HOST,\
                      \ https://HOST/v1."
                    maxLength: 1024
                    minLength: 1
                    type: "string"
                required:
                - "provider"
                type: "object"
                x-kubernetes-validations:
                - message: "the provider OpenAI needs url and model"
                  rule: "self.provider != 'OpenAI' || (has(self.url) && has(self.model))"
                - message: "the provider Hashing is built in and calls no service:\
                    \ omit url, model, apiKey and sendDimension, or use OpenAI"
                  rule: "self.provider != 'Hashing' || !(has(self.url) || has(self.model)\
                    \ || has(self.apiKey) || self.sendDimension)"
                - message: "the provider ONNX needs model, and calls no service: omit\
                    \ url, apiKey and sendDimension"
                  rule: "self.provider != 'ONNX' || (has(self.model) && !(has(self.url)\
                    \ || has(self.apiKey) || self.sendDimension))"
                - message: "only the provider ONNX has options"
                  rule: "self.provider == 'ONNX' || !has(self.options)"
                - message: "url is http:// or https://, a host, and where needed a\
                    \ port, a path and ?api-version=VERSION, without user, fragment,\
                    \ '%', '..' or '//'"
                  rule: "!has(self.url) || [self.url].all(u, u.matches(r'^https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9._~:@+=,-]+)*/?([?]api-version=[A-Za-z0-9.-]+)?$')\
                    \ && !u.contains('..'))"
                - message: "apiKey is the name of an entry of the Secret in spec.gateway.embedding.secret\
                    \ of the cluster (letters, digits, '_', '-' and '.', not starting\
                    \ with '.'), never the key itself"
                  rule: "!has(self.apiKey) || self.apiKey.matches('^[A-Za-z0-9_-][A-Za-z0-9._-]*$')"
              storage:
                description: "Dedicated storage nodes, a StatefulSet for the shards\
                  \ of this collection; those of the cluster when absent. Shards move\
                  \ without interruption when this changes."
                properties:
                  maxReplicas:
                    description: "The operator adds nodes up to this number while\
                      \ they are more than 70% full on average, and removes none below\
                      \ it. It adds none when absent."
                    maximum: 256.0
                    minimum: 1.0
                    type: "integer"
                  pods:
                    description: "Settings of the storage nodes, in addition to spec.pods\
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
                  replicas:
                    default: 2
                    description: "Storage nodes."
                    maximum: 64.0
                    minimum: 1.0
                    type: "integer"
                  resources:
                    description: "Requests and limits of each storage node."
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
                    description: "Volume of each storage node."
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
                - fieldPath: ".maxReplicas"
                  message: "maxReplicas is at least replicas"
                  rule: "!has(self.maxReplicas) || self.maxReplicas >= self.replicas"
              synonyms:
                description: "Lists of words or phrases that find each other in searches."
                items:
                  items:
                    type: "string"
                  type: "array"
                type: "array"
              tenancy:
                description: "Keeps records apart by tenant; cannot be changed."
                type: "boolean"
              tenantQuotas:
                additionalProperties:
                  properties:
                    bytes:
                      description: "Bytes of their ids, metadata and vectors."
                      maximum: 1.0E15
                      minimum: 1.0
                      type: "integer"
                    records:
                      description: "Records of the tenant."
                      maximum: 1.0E15
                      minimum: 1.0
                      type: "integer"
                    requestsPerSecond:
                      description: "Calls for its records, at each gateway."
                      maximum: 1000000.0
                      minimum: 1.0
                      type: "integer"
                  type: "object"
                description: "Limits by tenant, and under * for each other one; needs\
                  \ tenancy."
                type: "object"
              textFields:
                additionalProperties:
                  properties:
                    language:
                      description: "Language of stems and stop words, or none; english\
                        \ when absent."
                      type: "string"
                    spellings:
                      description: "Keeps what typos and prefixes need. When absent,\
                        \ a new field does, and an existing one stays as it is."
                      type: "boolean"
                    weight:
                      description: "Multiplies the field's part of a score; 1 when\
                        \ absent."
                      exclusiveMinimum: true
                      maximum: 1000000.0
                      minimum: 0.0
                      type: "number"
                    window:
                      description: "A text scores as its best run of so many words,\
                        \ at least 16; 0 scores it whole. When absent, a new field\
                        \ gets its default, and an existing one stays as it is."
                      maximum: 65536.0
                      minimum: 0.0
                      type: "integer"
                  type: "object"
                description: "Fields of the metadata that are searched by their words.\
                  \ When absent, a new collection without vector or with a local model\
                  \ gets the field text."
                type: "object"
              textRevision:
                description: "The rules by which texts are split into terms. When\
                  \ absent, a new collection gets the newest, and an existing one\
                  \ keeps its own."
                maximum: 2.0
                minimum: 1.0
                type: "integer"
              timeTravelWindowSeconds:
                default: 3600
                description: "Seconds that old versions of records can be read."
                maximum: 3.1536E8
                minimum: 1.0
                type: "integer"
              ttl:
                description: "Deletes records when their time has passed."
                properties:
                  defaultSeconds:
                    description: "Seconds until a record expires that is written without\
                      \ the field; never when absent or 0."
                    maximum: 3.1536E9
                    minimum: 0.0
                    type: "integer"
                  field:
                    description: "Datetime field of the metadata with a record's time\
                      \ of expiry."
                    type: "string"
                  paused:
                    description: "Pauses or resumes expiry. When absent it stays as\
                      \ it is; a restore pauses it."
                    type: "boolean"
                required:
                - "field"
                type: "object"
              vector:
                description: "Dimension, metric and encoding of the default vector;\
                  \ records have none when absent."
                properties:
                  dimension:
                    description: "Number of components of each vector."
                    maximum: 65536.0
                    minimum: 1.0
                    type: "integer"
                  encoding:
                    default: "float32"
                    description: "Representation in memory: float32 or lvq8."
                    enum:
                    - "float32"
                    - "lvq8"
                    type: "string"
                  metric:
                    default: "cosine"
                    description: "Distance function: cosine, dot or l2."
                    enum:
                    - "cosine"
                    - "dot"
                    - "l2"
                    type: "string"
                required:
                - "dimension"
                type: "object"
                x-kubernetes-validations:
                - message: "metric and encoding cannot be changed: create another\
                    \ collection and write the records to it"
                  rule: "self.metric == oldSelf.metric && self.encoding == oldSelf.encoding"
              vectors:
                additionalProperties:
                  properties:
                    dimension:
                      description: "Components of a dense vector or of a row; not\
                        \ for sparse."
                      maximum: 65536.0
                      minimum: 1.0
                      type: "integer"
                    kind:
                      description: "dense, sparse or multi; dense when absent."
                      enum:
                      - "dense"
                      - "multi"
                      - "sparse"
                      type: "string"
                    metric:
                      description: "cosine, dot or l2; cosine when absent. Not for\
                        \ sparse."
                      enum:
                      - "cosine"
                      - "dot"
                      - "l2"
                      type: "string"
                    weighting:
                      description: "With idf, rare indices of a sparse vector count\
                        \ more."
                      enum:
                      - "idf"
                      - "none"
                      type: "string"
                  type: "object"
                description: "Further vectors of a record, by name; their settings\
                  \ cannot be changed."
                type: "object"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - fieldPath: ".cluster"
              message: "cluster cannot be changed"
              rule: "self.cluster == oldSelf.cluster"
            - message: "the name of a collection cannot be changed"
              rule: "has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name\
                \ == oldSelf.name)"
            - message: "the name of a collection has 1 to 255 bytes, without control\
                \ characters, dots, slashes, backslashes, colons, asterisks, question\
                \ marks, double quotes, angle brackets and bars"
              rule: "!has(self.name) || self.name.matches(r'^[^[:cntrl:]./\\\\:*?\"\
                <>|]{1,255}$')"
            - message: "vector cannot be added or removed: add a named vector to vectors"
              rule: "has(self.vector) == has(oldSelf.vector)"
            - message: "an embedding needs vector, with its dimension"
              rule: "has(self.vector) || !has(self.embedding)"
            - message: "tenancy cannot be changed"
              rule: "(has(self.tenancy) && self.tenancy) == (has(oldSelf.tenancy)\
                \ && oldSelf.tenancy)"
            - message: "embedding cannot be added or removed: create another collection\
                \ and write the records to it"
              rule: "has(self.embedding) == has(oldSelf.embedding)"
            - message: "the dimension can only change with an embedding: create another\
                \ collection and write the records to it"
              rule: "has(self.embedding) || !has(self.vector) || !has(oldSelf.vector)\
                \ || self.vector.dimension == oldSelf.vector.dimension"
            - message: "standbyEmbedding needs embedding"
              rule: "has(self.embedding) || !has(self.standbyEmbedding)"
            - message: "embedding.dimension must equal vector.dimension"
              rule: "!has(self.vector) || !has(self.embedding) || !has(self.embedding.dimension)\
                \ || self.embedding.dimension == self.vector.dimension"
            - message: "a collection declares at most 256 fields"
              rule: "!has(self.schema) || self.schema.size() <= 256"
            - message: "declared fields keep their types"
              rule: "!has(oldSelf.schema) || !has(self.schema) || oldSelf.schema.all(f,\
                \ !(f in self.schema) || self.schema[f] == oldSelf.schema[f])"
          status:
            properties:
              conditions:
                description: "Ready, Reachable and Applied; with an embedding also\
                  \ Progressing."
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
                description: "Id of the collection in the cluster."
                type: "integer"
              name:
                description: "Name of the collection in the cluster."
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
        - message: "with spec.storage, the name of the resource consists of lower\
            \ case letters, digits and '-', is not 'shared', and has at most 43 characters\
            \ together with the name of the cluster"
          rule: "!has(self.spec.storage) || (self.metadata.name.matches('^[a-z0-9]([a-z0-9-]*[a-z0-9])?$')\
            \ && self.metadata.name != 'shared' && self.metadata.name.size() + self.spec.cluster.size()\
            \ <= 43)"
        - message: "spec.name is needed: the name of this resource cannot be that\
            \ of a collection (1 to 63 lower case letters, digits and '-')"
          rule: "has(self.spec.name) || self.metadata.name.matches('^[a-z0-9][a-z0-9-]{0,62}$')"
    served: true
    storage: true
    subresources:
      status: {}
