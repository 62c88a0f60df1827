# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: service-plumbing
steps:
  - {task: kill, fault: {id: proxy, kill: kubeProxy/worker1}}
  - patch:
      kind: Deployment
      name: cart
      patch: {spec: {template: {metadata: {annotations: {restarted: "1"}}}}}
  - {task: repair, start: kubeProxy/worker1}
  - task: your-turn
    only: {cause: local}
    patch: {kind: Service, namespace: warehouse, name: stock, patch: {spec: {internalTrafficPolicy: Cluster}}}
  - task: your-turn
    only: {cause: port}
    patch: {kind: Service, namespace: warehouse, name: stock, patch: {spec: {ports: [{port: 80, targetPort: 8080}]}}}
  - task: your-turn
    only: {cause: stray}
    kubectl: -n warehouse label pod import app-
answers:
  gone: {cel: "cart.filter(e, has(e.value.subsets) && has(e.value.subsets[0].addresses))[0].value.subsets[0].addresses[0].ip", history: {cart: /registry/services/endpoints/default/cart}}
