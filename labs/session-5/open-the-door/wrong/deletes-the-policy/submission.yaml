# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-the-door
# Opens the site to every pod, through a second Service.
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
  - kubectl: expose pod tickets -n tickets --name=door --port=80 --target-port=8080
  - kubectl: create ingress tickets -n tickets --rule='tickets.example/*=door:80'
  - wait: 2s
  - kubectl: delete networkpolicy tickets -n tickets
  - wait: 2s
expect: {fails: [your-turn/open]}
