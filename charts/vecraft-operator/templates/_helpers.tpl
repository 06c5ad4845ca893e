{{- define "vecraft.name" -}}
{{- if contains "vecraft-operator" .Release.Name -}}
{{ .Release.Name | trunc 50 | trimSuffix "-" }}
{{- else -}}
{{ printf "%s-vecraft-operator" .Release.Name | trunc 50 | trimSuffix "-" }}
{{- end -}}
{{- end -}}

{{- define "vecraft.selector" -}}
app.kubernetes.io/name: vecraft-operator
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "vecraft.labels" -}}
{{ include "vecraft.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* Permissions of the operator in watched namespaces. */}}
{{- define "vecraft.rules" -}}
- apiGroups: [vecraft.io]
  resources: [vecraftclusters]
  verbs: [list, watch]
- apiGroups: [vecraft.io]
  resources: [collections, apikeys, accesspolicies]
  verbs: [get, list, watch, patch]
# OpenShift lets only those change the owners of an object who may delete it. That also holds for Secrets and ConfigMaps.
- apiGroups: [vecraft.io]
  resources: [journalpartitions]
  verbs: [list, watch, create, patch, delete]
- apiGroups: [vecraft.io]
  resources: [vecraftsnapshots]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [vecraft.io]
  resources: [vecraftsnapshotschedules]
  verbs: [list, watch]
- apiGroups: [vecraft.io]
  resources: [vecraftclusters/status, collections/status, journalpartitions/status, vecraftsnapshots/status, vecraftsnapshotschedules/status, apikeys/status, accesspolicies/status]
  verbs: [patch]
# Owner references that block the deletion of the owner.
- apiGroups: [vecraft.io]
  resources: [vecraftclusters/finalizers]
  verbs: [update]
# A StatefulSet is recreated, without its Pods, when volumes grow.
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
# The controller can move from its Deployment to the operator.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
# A Pod gets the zone of its node as an annotation.
{{- if not .Values.watchNamespaces }}
- apiGroups: [""]
  resources: [nodes]
  verbs: [list]
{{- end }}
- apiGroups: [""]
  resources: [pods]
  verbs: [list, patch, delete]
# Services and policies of removed dedicated nodes.
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch, create, patch, delete]
# The authority of the gateways, for clients; their issuers; how members of etcd start.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, create, patch, delete]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [list, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [monitoring.coreos.com]
  resources: [servicemonitors]
  verbs: [get, create, patch]
# Events of StatefulSets report why Pods are not created.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list, create]
{{- end -}}
