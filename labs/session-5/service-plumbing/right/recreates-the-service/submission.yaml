# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: service-plumbing
# Exposes the Deployment again, which also narrows the selector.
steps:
  - {task: kill, fault: {id: proxy, kill: kubeProxy/worker1}}
  - patch:
      kind: Deployment
      name: cart
      patch: {spec: {template: {metadata: {annotations: {restarted: "1"}}}}}
  - {task: repair, start: kubeProxy/worker1}
  - task: your-turn
    kubectl: -n warehouse delete service stock
  - kubectl: -n warehouse expose deployment stock --port=80 --target-port=8080
  - wait: 5s
answers:
  gone: {cel: "cart.filter(e, has(e.value.subsets) && has(e.value.subsets[0].addresses))[0].value.subsets[0].addresses[0].ip", history: {cart: /registry/services/endpoints/default/cart}}
