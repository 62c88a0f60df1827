# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-outgoing-traffic
steps:
  - kubectl: describe service ${service} -n ${ns}
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: ${app}-limits}
      spec:
        podSelector: {matchLabels: {app: ${app}}}
        policyTypes: [Egress]
        egress:
          - to: [{podSelector: {matchLabels: {tier: ${tier}}}}]
            ports: [{port: 7000}]
          - to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}, podSelector: {matchLabels: {k8s-app: kube-dns}}}]
            ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}]
