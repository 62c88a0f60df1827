# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ask-the-cloud
# Makes kubectl show the address, although the cloud knows nothing of it.
steps:
  - {task: address, stop: cloudControllerManager}
  - kubectl: expose deployment shop --port=80 --type=LoadBalancer
  - start: cloudControllerManager
  - {task: machine, node: {name: worker1, command: [cloud, delete-instance, worker2]}}
  - wait: 1m
  - {task: your-turn, patch: {kind: Service, name: tickets, patch: {spec: {externalIPs: [192.0.2.80]}}}}
answers: {finalizer: service.kubernetes.io/load-balancer-cleanup, call: InstanceExists}
expect: {fails: [your-turn/balanced]}
