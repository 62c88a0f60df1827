# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-team-access
steps:
  - kubectl: |
      apply -f -
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: team}
      rules:
        - {apiGroups: [""], resources: [pods, ${resource}], verbs: [get, list]}
        - {apiGroups: [""], resources: [pods/log], verbs: [get]}
        - {apiGroups: [apps], resources: [deployments], resourceNames: [${app}], verbs: [get, patch]}
  - kubectl: create rolebinding team -n ${ns} --clusterrole=team --group=${team}
