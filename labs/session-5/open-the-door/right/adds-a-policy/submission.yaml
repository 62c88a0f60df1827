# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-the-door
# Uses one Ingress per route. Later recreates the Service and the Ingress, and allows the controller in a second policy.
steps:
  - {task: node-port, patch: {kind: Service, name: shop, patch: {spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}}}}
  - task: ingress
    kubectl: create ingress front --class=nginx --rule='shop.example/*=shop:80'
  - kubectl: create ingress basket --rule='shop.example/cart*=cart:80'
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
  - patch: {kind: NetworkPolicy, namespace: tickets, name: tickets, patch: {spec: {ingress: null}}}
  - wait: 2s
  - create:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: front-door, namespace: tickets}
        spec:
          podSelector: {matchLabels: {app: tickets}}
          ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}}}]}]
