# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: service-plumbing
# Blames the shop, because only its pod is not ready. A new pod is subject to the same stale rules.
steps:
  - {task: kill, fault: {id: proxy, kill: kubeProxy/worker1}}
  - patch:
      kind: Deployment
      name: cart
      patch: {spec: {template: {metadata: {annotations: {restarted: "1"}}}}}
  - {task: repair, delete: {kind: Pod, name: shop1}}
  - wait: 35s
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: shop1}
        spec:
          nodeName: worker1
          containers:
            - name: shop
              image: busybox
              command: [sleep, infinity]
              readinessProbe: {exec: {command: [wget, -q, -T, "1", -O, /dev/null, "http://cart"]}, periodSeconds: 2, timeoutSeconds: 2}
answers:
  gone: {cel: "cart.filter(e, has(e.value.subsets) && has(e.value.subsets[0].addresses))[0].value.subsets[0].addresses[0].ip", history: {cart: /registry/services/endpoints/default/cart}}
expect: {fails: [repair/reaches, your-turn/answered]}
