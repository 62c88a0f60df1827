# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-the-door
# Adds a second Service, leaves out the host, protects only cart, and lists the namespaces that must stay out.
steps:
  - {task: node-port, kubectl: expose pod shop --name=door --type=NodePort --port=80 --target-port=8080}
  - patch: {kind: Service, name: door, patch: {spec: {ports: [{port: 80, nodePort: 30080}]}}}
  - {task: ingress, kubectl: "create ingress shop --rule='/*=shop:80' --rule='/cart*=cart:80'"}
  - task: policy
    apply:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: front-door, namespace: default}
        spec:
          podSelector: {matchLabels: {app: cart}}
          ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}}}]}]
  - {task: your-turn, kubectl: "delete service,ingress,networkpolicy tickets -n tickets"}
  - kubectl: expose pod tickets -n tickets --port=80 --target-port=8080
  - kubectl: create ingress tickets -n tickets --rule='tickets.example/*=tickets:80'
  - apply:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: front-door, namespace: tickets}
        spec:
          podSelector: {}
          ingress:
            - from: [{namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [default, guests, tickets]}]}}]
expect: {fails: [node-port/type, ingress/routed, policy/shop-closed, your-turn/others]}
