{{- if kindIs "bool" .Values.userRoles | ternary .Values.userRoles (not .Values.watchNamespaces) }}
---
# Kubernetes adds these rights to its roles view, edit and admin.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "vecraft.name" . }}-view
  labels:
    {{- include "vecraft.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [vecraft.io]
    resources: [vecraftclusters, vecraftclusters/scale, collections, journalpartitions, vecraftsnapshots, vecraftsnapshotschedules, apikeys, accesspolicies]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "vecraft.name" . }}-edit
  labels:
    {{- include "vecraft.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [vecraft.io]
    resources: [vecraftclusters, vecraftclusters/scale, collections, journalpartitions, vecraftsnapshots, vecraftsnapshotschedules, apikeys, accesspolicies]
    verbs: [create, update, patch, delete, deletecollection]
{{- end }}
