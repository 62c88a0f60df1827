# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-the-door
# Serves the node port only on the pod's node, and lists the namespace and the label as two peers, of which either is enough.
steps:
  - task: node-port
    patch: {kind: Service, name: shop, patch: {spec: {type: NodePort, externalTrafficPolicy: Local, ports: [{port: 80, nodePort: 30080}]}}}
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
          ingress:
            - &either
              from:
                - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}}
                - podSelector: {matchLabels: {app.kubernetes.io/name: ingress-nginx}}
            - from: [{ipBlock: {cidr: 10.0.0.0/24}}]
  - {task: your-turn, kubectl: "delete service,ingress tickets -n tickets"}
  - kubectl: expose pod tickets -n tickets --port=80 --target-port=8080
  - kubectl: create ingress tickets -n tickets --rule='tickets.example/*=tickets:80'
  - patch: {kind: NetworkPolicy, namespace: tickets, name: tickets, patch: {spec: {ingress: [*either]}}}
expect: {fails: [node-port/open, policy/outsiders, your-turn/others]}
