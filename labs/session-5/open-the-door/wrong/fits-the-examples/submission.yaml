# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-the-door
# Routes single paths, locks stranger in instead of out, and moves the Service tickets to another port.
steps:
  - {task: ingress, kubectl: create ingress shop --rule=shop.example/books=shop:80 --rule=shop.example/cart/items=cart:80}
  - task: policy
    apply:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: front-door, namespace: default}
        spec:
          podSelector: {}
          policyTypes: [Egress]
  - {task: your-turn, kubectl: delete service tickets -n tickets}
  - kubectl: expose pod tickets -n tickets --port=8080
expect: {fails: [node-port/type, ingress/routed, policy/outsiders, your-turn/open]}
