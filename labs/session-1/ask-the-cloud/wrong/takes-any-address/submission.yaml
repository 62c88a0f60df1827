# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ask-the-cloud
# Gets a load balancer, but not at the address that customers know.
steps:
  - {task: address, stop: cloudControllerManager}
  - kubectl: expose deployment shop --port=80 --type=LoadBalancer
  - start: cloudControllerManager
  - {task: machine, node: {name: worker1, command: [cloud, delete-instance, worker2]}}
  - wait: 1m
  - {task: your-turn, kubectl: delete service tickets}
  - kubectl: expose deployment tickets --port=80 --type=LoadBalancer
answers: {finalizer: service.kubernetes.io/load-balancer-cleanup, call: InstanceExists}
expect: {fails: [your-turn/address]}
