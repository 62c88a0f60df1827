# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: service-plumbing
# Believes that requests pass through kube-proxy, so that killing it cuts the connection immediately.
steps:
  - {task: kill, fault: {id: proxy, kill: kubeProxy/worker1}}
  - wait: 1m
  - {task: repair, start: kubeProxy/worker1}
answers:
  gone: {cel: "cart.filter(e, has(e.value.subsets) && has(e.value.subsets[0].addresses))[0].value.subsets[0].addresses[0].ip", history: {cart: /registry/services/endpoints/default/cart}}
expect: {fails: [kill/replaced, repair/was-cut-off, your-turn/answered]}
