# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: thirteen-arrows
# Cuts no connection, runs another image, and stops the controller manager instead.
steps:
  - kubectl: create deployment web --image=redis:7.2
  - wait: 10s
  - {task: cut, stop: controllerManager}
  - scale: {kind: Deployment, name: web, replicas: 3}
  - {task: heal, start: controllerManager}
answers:
  actors: [deployment-controller, replicaset-controller, scheduler, kubelet, replicaset-controller, deployment-controller]
  direct: 0
  missing: 2
  stopped: "${cart},${mail}"
expect: {fails: [follow/all-cut, cut/deaf, your-turn/cart, your-turn/mail]}
