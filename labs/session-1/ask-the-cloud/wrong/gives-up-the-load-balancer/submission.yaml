# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ask-the-cloud
# Gets the load balancer, but then replaces it with an external IP.
steps:
  - {task: address, stop: cloudControllerManager}
  - kubectl: expose deployment shop --port=80 --type=LoadBalancer
  - start: cloudControllerManager
  - {task: machine, node: {name: worker1, command: [cloud, delete-instance, worker2]}}
  - wait: 1m
  - {task: your-turn, only: {cause: taken}, delete: {kind: Service, name: last-years-sale, namespace: "${team}"}}
  - {task: your-turn, kubectl: delete service tickets}
  - kubectl: expose deployment tickets --port=80 --type=LoadBalancer --load-balancer-ip=192.0.2.80
  - wait: 20s
  - kubectl: delete service tickets
  - kubectl: expose deployment tickets --port=80 --external-ip=192.0.2.80
answers: {finalizer: service.kubernetes.io/load-balancer-cleanup, call: InstanceExists}
expect: {fails: [your-turn/address]}
