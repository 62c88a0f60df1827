# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-incoming-traffic
steps:
  - kubectl: label namespace ${other} access=granted
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: ${app}-access}
      spec:
        podSelector: {matchLabels: {app: ${app}}}
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {access: granted}}
                podSelector: {matchExpressions: [{key: role, operator: In, values: [${role}]}]}
            ports: [{protocol: TCP, port: 7000}]
