# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ask-the-cloud
# Exposes another port, and keeps the cluster from noticing that the machine is gone.
steps:
  - {task: address, stop: cloudControllerManager}
  - kubectl: expose deployment shop --port=8080 --type=LoadBalancer
  - start: cloudControllerManager
  - {task: machine, stop: cloudControllerManager}
  - {node: {name: worker1, command: [cloud, delete-instance, worker2]}}
answers: {finalizer: service.kubernetes.io/load-balancer-cleanup, call: InstanceExists}
expect: {fails: [address/balanced, machine/noticed, your-turn/balanced]}
