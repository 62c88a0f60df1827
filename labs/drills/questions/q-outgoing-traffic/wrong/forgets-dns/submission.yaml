# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-outgoing-traffic
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: ${app}-limits}
      spec:
        podSelector: {matchLabels: {app: ${app}}}
        policyTypes: [Egress]
        egress: [{to: [{podSelector: {matchLabels: {tier: ${tier}}}}], ports: [{port: 7000}]}]
expect: {fails: [question/names]}
