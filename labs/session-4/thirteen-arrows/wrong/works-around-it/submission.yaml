# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: thirteen-arrows
# Starts a cart pod by hand, and recreates mail without its settings.
steps:
  - fault: {id: apart, partition: "controllerManager | scheduler | kubelet/worker1 | kubelet/worker2"}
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
    kubectl: run cart -n store --image=nginx:1.27 --labels=app=cart
  - kubectl: delete deployment mail -n store
  - wait: 5s
  - kubectl: create deployment mail -n store --image=nginx:1.27 --replicas=2
answers:
  actors: [deployment-controller, replicaset-controller, scheduler, kubelet, replicaset-controller, deployment-controller]
  direct: 0
  missing: 2
  stopped: "${cart},${mail}"
expect: {fails: [your-turn/cart, your-turn/configured]}
