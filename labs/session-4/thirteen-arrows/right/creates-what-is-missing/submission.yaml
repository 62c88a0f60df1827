# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: thirteen-arrows
# Cuts the connections with two faults, recreates cart, and creates the object that mail refers to.
steps:
  - fault: {id: controllers, partition: "controllerManager | scheduler, kubelet/worker1, kubelet/worker2"}
  - fault: {id: scheduler, partition: "kubelet/worker1 | kubelet/worker2 | scheduler"}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - {task: cut, fault: {id: deaf, partition: "apiServer | controllerManager"}}
  - scale: {kind: Deployment, name: web, replicas: 3}
  - {task: heal, heal: deaf}
  - task: your-turn
    kubectl: delete deployment cart -n store
  - kubectl: create deployment cart -n store --image=nginx:1.27 --replicas=2
  - only: {mail: 5}
    kubectl: create serviceaccount mailer -n store
  - only: {mail: 9}
    kubectl: create configmap mailer -n store --from-literal=RELAY=smtp.example
answers:
  actors: [deployment-controller, replicaset-controller, scheduler, kubelet, replicaset-controller, deployment-controller]
  direct: 0
  missing: 2
  stopped: "${cart},${mail}"
