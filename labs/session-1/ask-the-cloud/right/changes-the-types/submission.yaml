# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ask-the-cloud
# Deletes nothing. A Service loses its class and its load balancer when its type changes.
steps:
  - {task: address, stop: cloudControllerManager}
  - kubectl: expose deployment shop --port=80 --type=LoadBalancer
  - start: cloudControllerManager
  - {task: machine, node: {name: worker1, command: [cloud, delete-instance, worker2]}}
  - wait: 1m
  - task: your-turn
    only: {cause: taken}
    patch: {kind: Service, name: last-years-sale, namespace: "${team}", patch: {spec: {type: NodePort}}}
  - {task: your-turn, patch: {kind: Service, name: tickets, patch: {spec: {type: NodePort}}}}
  - patch: {kind: Service, name: tickets, patch: {spec: {type: LoadBalancer}}}
answers: {finalizer: service.kubernetes.io/load-balancer-cleanup, call: InstanceExists}
