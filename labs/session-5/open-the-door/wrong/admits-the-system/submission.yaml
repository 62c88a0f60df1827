# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-the-door
# Also lets kube-system in, in the belief that DNS needs it.
steps:
  - task: policy
    apply:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: front-door}
        spec:
          podSelector: {}
          ingress:
            - from: [{namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [ingress-nginx, kube-system]}]}}]
expect: {fails: [node-port/type, ingress/routed, policy/outsiders, your-turn/open]}
