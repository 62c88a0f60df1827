# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ask-the-cloud
# Never stops the component, deletes the Node and an instance that does not exist, and takes any address.
steps:
  - {task: address, kubectl: expose deployment shop --port=80 --type=LoadBalancer}
  - {task: machine, node: {name: worker1, command: ["cloud delete-instance worker22 || true"]}}
  - kubectl: delete node worker2
  - {task: your-turn, kubectl: delete service tickets}
  - kubectl: expose deployment tickets --port=80 --type=LoadBalancer
answers: {finalizer: service.kubernetes.io/load-balancer-cleanup, call: InstanceExists}
expect: {fails: [address/stopped, machine/deleted, your-turn/address]}
