apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: migration}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [UPDATE], resources: ["*"], scope: Namespaced}]
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}
  validations: [{expression: "false", message: no changes in kube-system during the migration}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: migration}
spec: {policyName: migration, validationActions: [Deny]}
