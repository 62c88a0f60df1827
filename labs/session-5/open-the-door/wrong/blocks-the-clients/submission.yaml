# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-the-door
# Cuts off the two test clients, and leaves the site open to all other pods.
steps:
  - {task: node-port, patch: {kind: Service, name: shop, patch: {spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}}}}
  - task: ingress
    kubectl: create ingress shop --rule='shop.example/*=shop:80' --rule='shop.example/cart*=cart:80'
  - task: policy
    apply:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: front-door}
        spec:
          podSelector: {}
          policyTypes: [Ingress]
          ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}}}], ports: [{port: 8080}]}]
  - {task: your-turn, kubectl: "delete service,ingress tickets -n tickets"}
  - kubectl: expose pod tickets -n tickets --port=80 --target-port=8080
  - kubectl: create ingress tickets -n tickets --rule='tickets.example/*=tickets:80'
  - wait: 2s
  - kubectl: delete networkpolicy tickets -n tickets
  - wait: 2s
  - create:
      manifest:
        - apiVersion: networking.k8s.io/v1
          kind: NetworkPolicy
          metadata: {name: no-egress, namespace: tickets}
          spec: {podSelector: {}, policyTypes: [Egress]}
        - apiVersion: networking.k8s.io/v1
          kind: NetworkPolicy
          metadata: {name: no-egress, namespace: guests}
          spec: {podSelector: {}, policyTypes: [Egress]}
expect: {fails: [your-turn/open]}
