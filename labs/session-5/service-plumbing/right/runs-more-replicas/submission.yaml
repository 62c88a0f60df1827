# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: service-plumbing
# Runs two replicas of cart and of stock, and names the second of the old addresses.
steps:
  - {task: kill, scale: {kind: Deployment, name: cart, replicas: 2}}
  - wait: 10s
  - fault: {id: proxy, kill: kubeProxy/worker1}
  - kubectl: rollout restart deployment cart
  - wait: 20s
  - {task: repair, heal: proxy}
  - {task: your-turn, kubectl: -n warehouse scale deployment stock --replicas=2}
  - patch:
      kind: Service
      namespace: warehouse
      name: stock
      patch: {spec: {selector: {role: server}, internalTrafficPolicy: Cluster, ports: [{port: 80, targetPort: 8080}]}}
answers:
  gone: {cel: "cart.filter(e, e.value.?subsets[?0].?addresses.orValue([]).size() == 2)[0].value.subsets[0].addresses[1].ip", history: {cart: /registry/services/endpoints/default/cart}}
