# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-incoming-traffic
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: ${app}-access}
      spec:
        podSelector: {matchLabels: {app: ${app}}}
        policyTypes: [Ingress, Egress]
        ingress:
          - from:
              - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ${other}}}
                podSelector: {matchLabels: {role: ${role}}}
            ports: [{port: 7000}]
expect: {fails: [question/others]}
