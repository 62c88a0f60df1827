# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-the-door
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
  - task: your-turn
    patch:
      kind: NetworkPolicy
      namespace: tickets
      name: tickets
      patch: {spec: {ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}}}], ports: [{port: 8080}]}]}}
  - only: {route: class}
    patch: {kind: Ingress, namespace: tickets, name: tickets, patch: {spec: {ingressClassName: nginx}}}
  - only: {route: selector}
    patch: {kind: Service, namespace: tickets, name: tickets, patch: {spec: {selector: {tier: null}}}}
  - only: {route: target-port}
    patch: {kind: Service, namespace: tickets, name: tickets, patch: {spec: {ports: [{port: 80, targetPort: 8080}]}}}
