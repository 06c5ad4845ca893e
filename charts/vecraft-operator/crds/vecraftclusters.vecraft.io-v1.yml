# Generated from the types in crds; e2e/run generate renews it.
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "vecraftclusters.vecraft.io"
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    kustomize.toolkit.fluxcd.io/prune: "disabled"
spec:
  group: "vecraft.io"
  names:
    kind: "VecraftCluster"
    plural: "vecraftclusters"
    shortNames:
    - "vc"
    - "vcc"
    singular: "vecraftcluster"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      type: "date"
    - jsonPath: ".spec.image"
      name: "Image"
      priority: 1
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].reason"
      name: "Reason"
      type: "string"
    - jsonPath: ".status.conditions[?(@.type=='Ready')].status"
      name: "Ready"
      type: "string"
    - jsonPath: ".status.pods.control"
      name: "Control"
      priority: 1
      type: "string"
    - jsonPath: ".status.pods.etcd"
      name: "Etcd"
      priority: 1
      type: "string"
    - jsonPath: ".status.pods.gateway"
      name: "Gateway"
      type: "string"
    - jsonPath: ".status.pods.journal"
      name: "Journal"
      type: "string"
    - jsonPath: ".status.pods.query"
      name: "Query"
      type: "string"
    - jsonPath: ".status.pods.storage"
      name: "Storage"
      type: "string"
    - jsonPath: ".status.version"
      name: "Version"
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              archive:
                description: "Where the journal is archived, for recovery. Default:\
                  \ nowhere."
                properties:
                  checkpoints:
                    description: "Checkpoints of each shard that are kept, so that\
                      \ a restore need not build its indexes; 0: none. 2 when absent."
                    maximum: 100.0
                    minimum: 0.0
                    type: "integer"
                  credentialsSecret:
                    description: "Secret with accessKeyId and secretAccessKey (S3),\
                      \ credentials.json (Google) or accountKey (Azure), and ca.crt\
                      \ if the store has a private authority; may be replaced. With\
                      \ serviceAccount it may have ca.crt alone."
                    type: "string"
                  earlierDatabases:
                    description: "Ids of earlier databases of this resource in the\
                      \ archive that it is not meant to continue."
                    items:
                      type: "string"
                    type: "array"
                  intervalSeconds:
                    default: 10
                    description: "Seconds between two uploads."
                    maximum: 300.0
                    minimum: 1.0
                    type: "integer"
                  keySecret:
                    description: "Secret whose entry keys is a file of 'vecraft archive\
                      \ keygen'; may be replaced. Absent: the archive is not encrypted."
                    type: "string"
                  serviceAccount:
                    description: "Service account of the journal and storage Pods,\
                      \ if that gives access to the bucket."
                    type: "string"
                  url:
                    description: "s3://BUCKET/PREFIX?region=REGION, gs://BUCKET/PREFIX\
                      \ or az://ACCOUNT/CONTAINER/PREFIX; with the parameter endpoint=URL\
                      \ for another store."
                    maxLength: 1024
                    pattern: "^(s3|gs|az)://[^/?@]+(/[^?]*)?([?].*)?$"
                    type: "string"
                  windowSeconds:
                    description: "Seconds that every moment is kept, at least 3600;\
                      \ 0: for ever. Default: 7 days."
                    minimum: 0.0
                    type: "integer"
                    x-kubernetes-validations:
                    - message: "windowSeconds is 0, or at least 3600"
                      rule: "self == 0 || self >= 3600"
                    maximum: 2147483647
                required:
                - "url"
                type: "object"
              audit:
                description: "The audit log. With it, gateways also print its heads\
                  \ to their log."
                properties:
                  keepDays:
                    description: "Days for which events are kept. Default: 400."
                    maximum: 36500.0
                    minimum: 1.0
                    type: "integer"
                  level:
                    default: "Access"
                    description: "What is recorded, unless a collection has its own\
                      \ level."
                    enum:
                    - "Access"
                    - "Reads"
                    - "Results"
                    type: "string"
                  mode:
                    default: "Buffered"
                    description: "Strict lets an answer wait until its event is durable."
                    enum:
                    - "Buffered"
                    - "Strict"
                    type: "string"
                  query:
                    default: false
                    description: "Record the filter and the query of searches."
                    type: "boolean"
                type: "object"
              authentication:
                default: {}
                description: "Access to the gateways."
                properties:
                  bootstrapKeySecret:
                    description: "Secret whose entry `key` (32 characters or more)\
                      \ is the first key, with all permissions; created when absent."
                    type: "string"
                  issuerAuthorities:
                    description: "PEM of private authorities that sign the servers\
                      \ of keysUrl."
                    maxLength: 65536
                    minLength: 1
                    type: "string"
                  issuers:
                    description: "Issuers whose signed tokens the gateways accept.\
                      \ A change replaces the gateways."
                    items:
                      properties:
                        algorithms:
                          description: "Allowed algorithms, such as RS256. Default:\
                            \ all supported."
                          items:
                            maxLength: 16
                            type: "string"
                          maxItems: 16
                          minItems: 1
                          type: "array"
                        audience:
                          default: "vecraft"
                          description: "What the claim aud must name."
                          maxLength: 512
                          minLength: 1
                          type: "string"
                        grantsClaim:
                          description: "Claim with the grants of the caller. Default:\
                            \ those of its subject and groups."
                          maxLength: 256
                          minLength: 1
                          type: "string"
                        groupsClaim:
                          description: "Claim with the groups. Default: none."
                          maxLength: 256
                          minLength: 1
                          type: "string"
                        idTokens:
                          description: "Whether ID tokens are accepted. Default: all\
                            \ but those with the claim typ ID."
                          type: "boolean"
                        issuer:
                          description: "The claim iss of its tokens."
                          maxLength: 512
                          minLength: 1
                          type: "string"
                        keysUrl:
                          description: "HTTPS URL of its JSON Web Key Set."
                          maxLength: 1024
                          pattern: "^https://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9._~:@+=,/?&%-]*)?$"
                          type: "string"
                        kind:
                          default: "Jwt"
                          description: "Kubernetes trusts the service accounts of\
                            \ the Kubernetes that the cluster runs in."
                          enum:
                          - "Jwt"
                          - "Kubernetes"
                          type: "string"
                        maxGrants:
                          description: "What its tokens may do at most."
                          items:
                            maxLength: 512
                            type: "string"
                          maxItems: 32
                          minItems: 1
                          type: "array"
                        maxLifetimeSeconds:
                          description: "Tokens that are valid for longer are refused.\
                            \ Default: 30 hours."
                          maximum: 3.16224E7
                          minimum: 1.0
                          type: "integer"
                        name:
                          description: "Begins the names of its subjects, NAME:SUBJECT,\
                            \ and of its groups, NAME/GROUP."
                          maxLength: 31
                          pattern: "^[a-z][a-z0-9-]*$"
                          type: "string"
                        otherAudiences:
                          description: "What the claim aud may name instead."
                          items:
                            maxLength: 512
                            minLength: 1
                            type: "string"
                          maxItems: 8
                          minItems: 1
                          type: "array"
                        otherIssuers:
                          description: "Further values of the claim iss."
                          items:
                            maxLength: 512
                            minLength: 1
                            type: "string"
                          maxItems: 8
                          minItems: 1
                          type: "array"
                        publicKeys:
                          description: "Its public keys, as PEM or as a JSON Web Key\
                            \ Set."
                          maxLength: 32768
                          minLength: 1
                          type: "string"
                        sharedCollections:
                          description: "Collections without tenancy that tokens with\
                            \ a tenant may use: NAME or PREFIX*."
                          items:
                            maxLength: 256
                            minLength: 1
                            type: "string"
                          maxItems: 32
                          minItems: 1
                          type: "array"
                        subjectClaim:
                          description: "Claim with the subject. Default: sub."
                          maxLength: 256
                          minLength: 1
                          type: "string"
                        tenantClaim:
                          description: "Claim with the only tenant of the caller.\
                            \ Default: none."
                          maxLength: 256
                          minLength: 1
                          type: "string"
                      required:
                      - "maxGrants"
                      - "name"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "the name of an issuer is not u or cert"
                        rule: "self.name != 'u' && self.name != 'cert'"
                      - message: "an issuer of kind Jwt needs issuer, and either keysUrl\
                          \ or publicKeys"
                        rule: "self.kind != 'Jwt' || (has(self.issuer) && has(self.keysUrl)\
                          \ != has(self.publicKeys))"
                      - message: "an issuer of kind Kubernetes has no issuer, keys\
                          \ or claims: the API server has them"
                        rule: "self.kind != 'Kubernetes' || !(has(self.issuer) ||\
                          \ has(self.keysUrl) || has(self.publicKeys) || has(self.subjectClaim)\
                          \ || has(self.groupsClaim) || has(self.tenantClaim) || has(self.grantsClaim)\
                          \ || has(self.otherIssuers))"
                      - message: "sharedCollections applies only together with tenantClaim"
                        rule: "!has(self.sharedCollections) || has(self.tenantClaim)"
                      - message: "each of maxGrants is a role, alone or followed by\
                          \ :COLLECTION, :PREFIX* or :COLLECTION/TENANT"
                        rule: "self.maxGrants.all(g, g.matches('^[a-z][a-z0-9-]*(:([^:/*]+[*]?|[*])(/[A-Za-z0-9._:-]+)?)?$'))"
                    maxItems: 16
                    type: "array"
                    x-kubernetes-list-type: "map"
                    x-kubernetes-list-map-keys:
                    - "name"
                type: "object"
                x-kubernetes-validations:
                - message: "each of issuers has another name"
                  rule: "!has(self.issuers) || self.issuers.all(a, self.issuers.exists_one(b,\
                    \ b.name == a.name))"
                - message: "each of issuers has another value of issuer"
                  rule: "!has(self.issuers) || self.issuers.all(a, !has(a.issuer)\
                    \ || self.issuers.exists_one(b, has(b.issuer) && b.issuer == a.issuer))"
                - message: "at most one of issuers has the kind Kubernetes"
                  rule: "!has(self.issuers) || self.issuers.filter(a, a.kind == 'Kubernetes').size()\
                    \ <= 1"
              certificates:
                default:
                  validDays: 90
                  authoritySerial: 0
                  authoritySpreadSeconds: 600
                description: "Certificates that the processes authenticate each other\
                  \ with."
                properties:
                  authoritySecret:
                    description: "Secret with tls.crt and tls.key of the authority\
                      \ that signs, and other trusted authorities in trusted.crt;\
                      \ created when absent."
                    type: "string"
                  authoritySerial:
                    default: 0
                    description: "A changed number replaces the authority that the\
                      \ operator created."
                    minimum: 0.0
                    type: "integer"
                    maximum: 9007199254740991
                  authoritySpreadSeconds:
                    default: 600
                    description: "Seconds between two steps of replacing the authority:\
                      \ longer than a changed Secret takes to reach the Pods."
                    maximum: 86400.0
                    minimum: 60.0
                    type: "integer"
                  validDays:
                    default: 90
                    description: "Days that a certificate is valid; it is renewed\
                      \ when a third of them is left."
                    maximum: 3650.0
                    minimum: 1.0
                    type: "integer"
                type: "object"
              clock:
                default:
                  maxOffsetMilliseconds: 500
                description: "The clocks of the machines."
                properties:
                  maxOffsetMilliseconds:
                    default: 500
                    description: "Largest difference between machine clocks without\
                      \ a warning. A journal node whose clock differs by more leads\
                      \ no partition. Results are correct in any case."
                    maximum: 60000.0
                    minimum: 10.0
                    type: "integer"
                type: "object"
              control:
                default:
                  host: "Deployment"
                  replicas: 1
                  shardReplicas: 2
                  graceSeconds: 300
                description: "The controller, which places the replicas of shards."
                properties:
                  graceSeconds:
                    default: 300
                    description: "Seconds that a storage node may be unavailable before\
                      \ its replicas are recreated elsewhere."
                    maximum: 86400.0
                    minimum: 10.0
                    type: "integer"
                  host:
                    default: "Deployment"
                    description: "Where the controller runs: in a dedicated Deployment,\
                      \ which needs neither the operator nor the API server, or in\
                      \ the operator's process."
                    enum:
                    - "Deployment"
                    - "Operator"
                    type: "string"
                  moves:
                    description: "Shards that move at the same time to share the load;\
                      \ 8 when absent."
                    maximum: 64.0
                    minimum: 1.0
                    type: "integer"
                  pods:
                    description: "Settings of the controller's Pods, in addition to\
                      \ spec.pods of the cluster."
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
                  repairs:
                    description: "Shards that get a replica for a lost one at the\
                      \ same time; 1 when absent."
                    maximum: 64.0
                    minimum: 1.0
                    type: "integer"
                  replicas:
                    default: 1
                    description: "Processes of the controller's Deployment; one is\
                      \ elected."
                    maximum: 3.0
                    minimum: 1.0
                    type: "integer"
                  resources:
                    description: "Requests and limits of each process of the controller's\
                      \ Deployment."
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
                  shardReplicas:
                    default: 2
                    description: "Replicas of each shard, on different storage nodes,\
                      \ for collections that do not set replicas; limited by the number\
                      \ of storage nodes."
                    maximum: 16.0
                    minimum: 1.0
                    type: "integer"
                  splitRecords:
                    description: "Records of a shard at which it is split, as it is\
                      \ at a quarter of a node's memory; 10000000 when absent. With\
                      \ 0, shards are split only on request."
                    maximum: 1.0E9
                    minimum: 0.0
                    type: "integer"
                  spread:
                    description: "Whether shards that come from splits are spread\
                      \ over the data partitions; true when absent."
                    type: "boolean"
                type: "object"
              deletionPolicy:
                default: "Retain"
                description: "Whether volumes, the authority and the first key are\
                  \ retained or deleted with this resource: Retain or Delete."
                enum:
                - "Delete"
                - "Retain"
                type: "string"
              erasureIntervalSeconds:
                description: "Seconds between two passes that remove erased records\
                  \ from all files. A day when absent."
                maximum: 2592000.0
                minimum: 0.0
                type: "integer"
              etcd:
                default:
                  managed:
                    image: "quay.io/coreos/etcd:v3.6.8"
                    replicas: 3
                    volume:
                      size: "10Gi"
                description: "The metadata store."
                properties:
                  external:
                    description: "An existing etcd."
                    properties:
                      endpoints:
                        description: "Client URLs of the members: http://HOST:PORT,\
                          \ https://HOST:PORT."
                        items:
                          maxLength: 256
                          pattern: "^https?://[^/,]+:[0-9]+$"
                          type: "string"
                        maxItems: 16
                        minItems: 1
                        type: "array"
                      tlsSecret:
                        description: "Secret with ca.crt, tls.crt and tls.key."
                        type: "string"
                      userSecret:
                        description: "Secret with username and password."
                        type: "string"
                    required:
                    - "endpoints"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "https endpoints need tlsSecret, http endpoints have\
                        \ none"
                      rule: "self.endpoints.all(e, e.startsWith('https:') == has(self.tlsSecret))"
                  managed:
                    description: "A dedicated etcd that the operator runs."
                    properties:
                      image:
                        default: "quay.io/coreos/etcd:v3.6.8"
                        description: "Image of etcd 3.6, from another registry than\
                          \ that of `spec.image`."
                        type: "string"
                      pods:
                        description: "Settings of etcd's Pods, in addition to spec.pods\
                          \ of the cluster."
                        properties:
                          affinity:
                            description: "Affinity to nodes and other Pods. Without\
                              \ podAntiAffinity, Pods of a role prefer different nodes."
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
                            description: "Leave runAsUser, runAsGroup and fsGroup\
                              \ to the platform, as OpenShift requires. They are 65532\
                              \ otherwise."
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
                            description: "Further volumes, each with a name and a\
                              \ secret, configMap, persistentVolumeClaim, emptyDir,\
                              \ image or csi."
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
                        default: 3
                        description: "Members: 1, 3 or 5. Can only grow."
                        type: "integer"
                        maximum: 2147483647
                        minimum: -2147483647
                      resources:
                        description: "Requests and limits of each member."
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
                        description: "Volume of each member."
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
                            description: "Size of each volume; can grow where the\
                              \ StorageClass allows it."
                            x-kubernetes-int-or-string: true
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$"
                          storageClass:
                            description: "StorageClass of the volumes; the default\
                              \ one when absent; cannot be changed."
                            maxLength: 253
                            type: "string"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "size must be greater than 0"
                          rule: "quantity(string(self.size)).isGreaterThan(quantity('0'))"
                        - message: "storageClass cannot be changed: volumes are not\
                            \ moved"
                          rule: "has(self.storageClass) == has(oldSelf.storageClass)\
                            \ && (!has(self.storageClass) || self.storageClass ==\
                            \ oldSelf.storageClass)"
                    type: "object"
                    x-kubernetes-validations:
                    - fieldPath: ".replicas"
                      message: "etcd has 1, 3 or 5 replicas"
                      rule: "self.replicas in [1, 3, 5]"
                type: "object"
                x-kubernetes-validations:
                - message: "etcd needs exactly one of managed and external"
                  rule: "has(self.managed) != has(self.external)"
                - message: "a cluster cannot move between a managed and an external\
                    \ etcd"
                  rule: "has(self.managed) == has(oldSelf.managed)"
              gateway:
                default:
                  replicas: 2
                  service:
                    type: "ClusterIP"
                description: "The gateways."
                properties:
                  autoscaled:
                    description: "Whether a HorizontalPodAutoscaler of the Deployment\
                      \ NAME-gateway decides their number; replicas then holds until\
                      \ it first does. False when absent."
                    type: "boolean"
                  console:
                    description: "Whether the gateways serve the console to browsers;\
                      \ true when absent."
                    type: "boolean"
                  embedding:
                    description: "Embedding services that the gateways may call; none\
                      \ when absent."
                    properties:
                      allowedUrls:
                        description: "URLs, https://HOST/PATH or http://HOST:PORT/PATH;\
                          \ collections may name services at or below them."
                        items:
                          maxLength: 1024
                          minLength: 1
                          type: "string"
                        maxItems: 32
                        minItems: 1
                        type: "array"
                      secret:
                        description: "Secret with the API keys of the services. Collections\
                          \ name its entries in spec.embedding.apiKey; the entry ca.crt\
                          \ holds private authorities of the services. It can be created,\
                          \ changed and deleted at any time."
                        maxLength: 253
                        minLength: 1
                        type: "string"
                    required:
                    - "allowedUrls"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "each of allowedUrls is http:// or https://, a host,\
                        \ and where needed a port, a path and ?api-version=VERSION,\
                        \ without user, fragment, '%', '..' or '//'"
                      rule: "self.allowedUrls.all(u, u.matches(r'^https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9._~:@+=,-]+)*/?([?]api-version=[A-Za-z0-9.-]+)?$')\
                        \ && !u.contains('..'))"
                  models:
                    description: "Local models that collections may name, such as\
                      \ Xenova/all-MiniLM-L6-v2. Each gateway downloads them from\
                      \ Hugging Face at its start."
                    items:
                      maxLength: 256
                      minLength: 1
                      type: "string"
                    maxItems: 16
                    type: "array"
                  pods:
                    description: "Settings of the gateways, in addition to spec.pods\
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
                  qdrant:
                    description: "Whether the gateways also serve Qdrant's API, at\
                      \ the ports 6333 and 6334 of the Service; false when absent."
                    type: "boolean"
                  replicas:
                    default: 2
                    description: "Gateways."
                    maximum: 256.0
                    minimum: 1.0
                    type: "integer"
                  resources:
                    description: "Requests and limits of each gateway."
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
                  service:
                    default:
                      type: "ClusterIP"
                    description: "The Service in front of them."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Annotations of the Service, for load balancers\
                          \ that read them."
                        type: "object"
                      loadBalancerClass:
                        description: "Implementation of the load balancer; the default\
                          \ one when absent."
                        maxLength: 253
                        minLength: 1
                        type: "string"
                      loadBalancerSourceRanges:
                        description: "Networks that the load balancer admits, such\
                          \ as 10.0.0.0/8; all when absent."
                        items:
                          maxLength: 64
                          type: "string"
                        maxItems: 64
                        type: "array"
                      nodePort:
                        description: "Port on each node; chosen by Kubernetes when\
                          \ absent."
                        maximum: 65535.0
                        minimum: 1.0
                        type: "integer"
                      type:
                        default: "ClusterIP"
                        description: "ClusterIP, NodePort or LoadBalancer."
                        enum:
                        - "ClusterIP"
                        - "LoadBalancer"
                        - "NodePort"
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "nodePort needs the type NodePort or LoadBalancer"
                      rule: "!has(self.nodePort) || self.type != 'ClusterIP'"
                    - message: "loadBalancerClass and loadBalancerSourceRanges need\
                        \ the type LoadBalancer"
                      rule: "self.type == 'LoadBalancer' || !(has(self.loadBalancerClass)\
                        \ || has(self.loadBalancerSourceRanges))"
                    - message: "loadBalancerClass cannot be changed: set another type\
                        \ first"
                      rule: "self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer'\
                        \ || (has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass)\
                        \ && (!has(self.loadBalancerClass) || self.loadBalancerClass\
                        \ == oldSelf.loadBalancerClass))"
                  tls:
                    description: "HTTPS at the port for clients; plain HTTP when absent."
                    properties:
                      names:
                        description: "DNS names of a certificate that the operator\
                          \ creates, in addition to those of the Service."
                        items:
                          maxLength: 253
                          minLength: 1
                          type: "string"
                        maxItems: 32
                        type: "array"
                      secret:
                        description: "Secret with tls.crt and tls.key, and ca.crt\
                          \ where its authority is not a public one. When absent,\
                          \ the cluster's authority signs a certificate."
                        maxLength: 253
                        minLength: 1
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "names applies to certificates that the operator creates:\
                        \ omit names or secret"
                      rule: "!(has(self.secret) && has(self.names) && self.names.size()\
                        \ > 0)"
                type: "object"
                x-kubernetes-validations:
                - message: "each of models is OWNER/NAME or OWNER/NAME@REVISION of\
                    \ Hugging Face, or an absolute path in the image"
                  rule: "!has(self.models) || self.models.all(m, m.matches('^[A-Za-z0-9/][A-Za-z0-9._/@=-]*$'))"
              image:
                description: "Image of Vecraft, for all roles."
                maxLength: 512
                minLength: 1
                type: "string"
              imagePullPolicy:
                default: "IfNotPresent"
                description: "When nodes pull the image."
                enum:
                - "Always"
                - "IfNotPresent"
                - "Never"
                type: "string"
              journal:
                default:
                  replicas: 3
                  dataPartitions: 2
                  volume:
                    size: "10Gi"
                description: "The journal nodes."
                properties:
                  dataNodes:
                    description: "Further journal nodes that share the data partitions,\
                      \ so that writes scale with their number; none when absent."
                    properties:
                      pods:
                        description: "Settings of the data nodes, in addition to spec.pods\
                          \ of the cluster."
                        properties:
                          affinity:
                            description: "Affinity to nodes and other Pods. Without\
                              \ podAntiAffinity, Pods of a role prefer different nodes."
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
                            description: "Leave runAsUser, runAsGroup and fsGroup\
                              \ to the platform, as OpenShift requires. They are 65532\
                              \ otherwise."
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
                            description: "Further volumes, each with a name and a\
                              \ secret, configMap, persistentVolumeClaim, emptyDir,\
                              \ image or csi."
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
                        default: 3
                        description: "Data nodes. Surplus ones are drained before\
                          \ they are removed."
                        maximum: 64.0
                        minimum: 3.0
                        type: "integer"
                      resources:
                        description: "Requests and limits of each data node."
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
                        description: "Volume of each data node, 1Gi or more."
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
                            description: "Size of each volume; can grow where the\
                              \ StorageClass allows it."
                            x-kubernetes-int-or-string: true
                            pattern: "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$"
                          storageClass:
                            description: "StorageClass of the volumes; the default\
                              \ one when absent; cannot be changed."
                            maxLength: 253
                            type: "string"
                        type: "object"
                        x-kubernetes-validations:
                        - message: "size must be greater than 0"
                          rule: "quantity(string(self.size)).isGreaterThan(quantity('0'))"
                        - message: "storageClass cannot be changed: volumes are not\
                            \ moved"
                          rule: "has(self.storageClass) == has(oldSelf.storageClass)\
                            \ && (!has(self.storageClass) || self.storageClass ==\
                            \ oldSelf.storageClass)"
                    type: "object"
                    x-kubernetes-validations:
                    - fieldPath: ".volume.size"
                      message: "a journal node needs a volume of 1Gi or more"
                      optionalOldSelf: true
                      rule: "oldSelf.hasValue() || quantity(string(self.volume.size)).compareTo(quantity('1Gi'))\
                        \ >= 0"
                  dataPartitions:
                    default: 2
                    description: "Journal partitions for data. New collections use\
                      \ all of them. Can only grow."
                    maximum: 64.0
                    minimum: 1.0
                    type: "integer"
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
                  replicas:
                    default: 3
                    description: "Journal nodes: 1 (no fault tolerated), 3 or 5. Can\
                      \ only grow."
                    type: "integer"
                    maximum: 2147483647
                    minimum: -2147483647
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
                - fieldPath: ".replicas"
                  message: "the journal has 1, 3 or 5 replicas: a majority of them\
                    \ must agree on each write"
                  rule: "self.replicas in [1, 3, 5]"
                - fieldPath: ".volume.size"
                  message: "a journal node needs a volume of 1Gi or more"
                  optionalOldSelf: true
                  rule: "oldSelf.hasValue() || quantity(string(self.volume.size)).compareTo(quantity('1Gi'))\
                    \ >= 0"
              networkPolicies:
                description: "Whether the operator creates NetworkPolicies; true when\
                  \ absent."
                type: "boolean"
              paused:
                default: false
                description: "Change nothing but certificates, which are still renewed."
                type: "boolean"
              podDisruptionBudgets:
                description: "Whether the operator creates PodDisruptionBudgets; true\
                  \ when absent."
                type: "boolean"
              pods:
                description: "Settings of all Pods."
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
                    description: "Leave runAsUser, runAsGroup and fsGroup to the platform,\
                      \ as OpenShift requires. They are 65532 otherwise."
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
                - message: "the operator sets the labels app.kubernetes.io/name, instance,\
                    \ component and managed-by"
                  rule: "!has(self.labels) || self.labels.all(l, !(l in ['app.kubernetes.io/name',\
                    \ 'app.kubernetes.io/instance', 'app.kubernetes.io/component',\
                    \ 'app.kubernetes.io/managed-by']))"
                - message: "the operator sets the variables POD_NAME, POD_IP, NODE_NAME\
                    \ and ETCD_USER"
                  rule: "!has(self.env) || self.env.all(e, !(e.name in ['POD_NAME',\
                    \ 'POD_IP', 'NODE_NAME', 'ETCD_USER']))"
              query:
                default:
                  replicas: 2
                description: "The query processors."
                properties:
                  host:
                    description: "Where the query processors run: in a dedicated Deployment,\
                      \ as when absent, or in each gateway, which saves every read\
                      \ a call. There, replicas and resources have no effect."
                    enum:
                    - "Deployment"
                    - "Gateway"
                    type: "string"
                  pods:
                    description: "Settings of the query processors, in addition to\
                      \ spec.pods of the cluster."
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
                    description: "Query processors; changed by `kubectl scale` and\
                      \ autoscalers."
                    maximum: 256.0
                    minimum: 1.0
                    type: "integer"
                  resources:
                    description: "Requests and limits of each query processor."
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
                type: "object"
              restore:
                description: "Create the cluster with the data of an archive. It has\
                  \ no effect on a cluster that has data."
                properties:
                  checkpoints:
                    description: "Whether storage nodes start from the checkpoints\
                      \ at url, or build their indexes again. When absent, they start\
                      \ from the checkpoints."
                    type: "boolean"
                  cluster:
                    description: "Id of the archived cluster, if the archive has several.\
                      \ With ifArchived, its newest descendant is restored."
                    type: "string"
                  credentialsSecret:
                    description: "As archive.credentialsSecret."
                    type: "string"
                  ifArchived:
                    description: "Begin empty if the archive is empty, and else restore\
                      \ the newest descendant of its database."
                    type: "boolean"
                  keySecret:
                    description: "As archive.keySecret."
                    type: "string"
                  to:
                    default: "latest"
                    description: "A time such as 2026-01-31T12:00:00Z, a version,\
                      \ a snapshot's name, or latest."
                    type: "string"
                  url:
                    description: "As archive.url. When absent, that archive is read,\
                      \ with its Secrets."
                    maxLength: 1024
                    pattern: "^(s3|gs|az)://[^/?@]+(/[^?]*)?([?].*)?$"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "ifArchived restores the latest moment: remove it, or remove\
                    \ to"
                  rule: "!has(self.ifArchived) || !self.ifArchived || self.to == 'latest'"
              stopped:
                description: "Stop all Pods, and keep the volumes."
                type: "boolean"
              storage:
                default:
                  replicas: 2
                  volume:
                    size: "10Gi"
                description: "The storage nodes."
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
              topology:
                description: "Compact runs all roles and etcd in the Pods of the journal,\
                  \ and ignores the sizes of the others. Separate, the default, gives\
                  \ each role its own Pods."
                enum:
                - "Compact"
                - "Separate"
                type: "string"
            required:
            - "image"
            type: "object"
            x-kubernetes-validations:
            - message: "restore needs a url, or an archive"
              rule: "!has(self.restore) || has(self.restore.url) || has(self.archive)"
          status:
            properties:
              bootstrapKeySecret:
                description: "Secret with the first key, which has all permissions."
                type: "string"
              conditions:
                description: "Ready, and one for each area."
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
              database:
                description: "The database that the cluster runs."
                properties:
                  id:
                    description: "Its id, as restore.cluster takes it."
                    type: "string"
                  origin:
                    description: "Created or Restored; absent if the image does not\
                      \ report it."
                    type: "string"
                  requested:
                    description: "The value of restore.to when it was restored."
                    type: "string"
                  restoredFrom:
                    description: "Id of the database that it was restored from."
                    type: "string"
                  restoredTo:
                    description: "The moment that was restored."
                    type: "string"
                type: "object"
              endpoint:
                description: "URL of the gateways inside the Kubernetes cluster."
                type: "string"
              observedGeneration:
                description: "Generation of the specification that the last pass processed."
                type: "integer"
              pods:
                description: "Ready and desired Pods of each role, such as 2/3."
                properties:
                  control:
                    description: "Pods of the controller."
                    type: "string"
                  etcd:
                    description: "Pods of a managed etcd."
                    type: "string"
                  gateway:
                    description: "Gateways."
                    type: "string"
                  journal:
                    description: "Journal nodes."
                    type: "string"
                  query:
                    description: "Query processors."
                    type: "string"
                  storage:
                    description: "Storage nodes."
                    type: "string"
                type: "object"
              query:
                description: "The query processors, for autoscalers."
                properties:
                  replicas:
                    description: "Number of query processors."
                    type: "integer"
                  selector:
                    description: "Selects their Pods."
                    type: "string"
                type: "object"
              release:
                description: "Version and commit of Vecraft, as a gateway last reported\
                  \ them."
                type: "string"
              version:
                description: "Tag of the image that was last rolled out to all Pods."
                type: "string"
            type: "object"
            default:
              observedGeneration: -1
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "the name of a VecraftCluster starts with a letter and has at most\
            \ 35 lower case letters, digits and '-': Pods, Services and certificates\
            \ are named after it"
          rule: "self.metadata.name.size() <= 35 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.query.selector"
        specReplicasPath: ".spec.query.replicas"
        statusReplicasPath: ".status.query.replicas"
      status: {}
