# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: thirteen-arrows
# Leaves only one connection cut, puts the API server on the controller manager's side, and names mail's node in its template.
steps:
  - fault: {id: all, partition: "controllerManager | scheduler | kubelet/worker1 | kubelet/worker2"}
  - wait: 1s
  - heal: all
  - fault: {id: apart, partition: "scheduler | kubelet/worker2"}
  - kubectl: create deployment web --image=nginx
  - {task: cut, fault: {id: deaf, partition: "apiServer, controllerManager | scheduler"}}
  - stop: controllerManager
  - scale: {kind: Deployment, name: web, replicas: 3}
  - {task: heal, heal: deaf}
  - start: controllerManager
  - wait: 30s
  - task: your-turn
    kubectl: patch deployment cart -n store -p '{"spec":{"paused":false,"template":{"spec":{"schedulerName":null}}}}'
  - kubectl: create configmap mailer -n store --from-literal=RELAY=smtp.example
  - kubectl: patch deployment mail -n store -p '{"spec":{"template":{"spec":{"serviceAccountName":"mail","nodeName":"worker1"}}}}'
answers:
  actors: [deployment-controller, replicaset-controller, scheduler, kubelet, replicaset-controller, deployment-controller]
  direct: 0
  missing: 2
  stopped: "${cart},${mail}"
expect: {fails: [follow/apart, cut/deaf, your-turn/mail]}
