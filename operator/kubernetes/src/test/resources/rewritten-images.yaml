# Admission gives the image another name in workloads, as checkers of signatures do, and a third in Pods, as mirrors do.
# All three names mean the same image.
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: images-of-workloads}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [statefulsets, deployments]}
  matchConditions:
    - {name: ours, expression: "object.spec.template.spec.containers[0].image.startsWith('vecraft:')"}
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: 'replace', path: '/spec/template/spec/containers/0/image',
                     value: 'library/' + object.spec.template.spec.containers[0].image}]
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: images-of-workloads}
spec:
  policyName: images-of-workloads
  matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: search}}}
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: images-of-pods}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  matchConditions:
    - {name: ours, expression: "object.spec.containers[0].image.matches('^(library/)?vecraft:')"}
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: 'replace', path: '/spec/containers/0/image',
                     value: 'docker.io/library/' + object.spec.containers[0].image.replace('library/', '')}]
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: images-of-pods}
spec:
  policyName: images-of-pods
  matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: search}}}
