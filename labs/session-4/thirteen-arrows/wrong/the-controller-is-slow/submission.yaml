# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: thirteen-arrows
# Believes that the Deployment controller has seen the change but has not acted yet.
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
answers:
  actors: [deployment-controller, replicaset-controller, scheduler, kubelet, replicaset-controller, deployment-controller]
  direct: 0
  missing: 3
expect: {fails: [heal/missing, your-turn/stopped, your-turn/cart, your-turn/mail]}
