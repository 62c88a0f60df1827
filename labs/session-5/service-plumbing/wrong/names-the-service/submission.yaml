# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: service-plumbing
# Believes that the packet travels to the address of the service, and bypasses the stale rules in /etc/hosts.
steps:
  - {task: kill, fault: {id: proxy, kill: kubeProxy/worker1}}
  - patch:
      kind: Deployment
      name: cart
      patch: {spec: {template: {metadata: {annotations: {restarted: "1"}}}}}
  - wait: 20s
  - task: repair
    exec:
      pod: shop1
      command: [sh, -c, "for ip in 10.244.1.3 10.244.1.4 10.244.1.5 10.244.2.3 10.244.2.4 10.244.2.5; do wget -qO- -T 1 $ip && echo $ip cart >> /etc/hosts; done; true"]
answers:
  gone: {cel: cart.spec.clusterIP, objects: {cart: {kind: Service, name: cart}}}
expect: {fails: [kill/gone, repair/reaches, your-turn/answered]}
