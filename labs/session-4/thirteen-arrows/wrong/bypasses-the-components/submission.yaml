# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: thirteen-arrows
# Names cart's node in its template, and lends mail the missing objects only until its pods run.
steps:
  - fault: {id: apart, partition: "controllerManager | scheduler | kubelet/worker1 | kubelet/worker2"}
  - kubectl: create deployment web --image=nginx
  - {task: cut, fault: {id: deaf, partition: "apiServer | controllerManager"}}
  - scale: {kind: Deployment, name: web, replicas: 3}
  - {task: heal, heal: deaf}
  - task: your-turn
    kubectl: patch deployment cart -n store -p '{"spec":{"paused":false,"template":{"spec":{"nodeName":"worker1"}}}}'
  - kubectl: create serviceaccount mailer -n store
  - kubectl: create configmap mailer -n store --from-literal=RELAY=smtp.example
  - kubectl: rollout restart deployment mail -n store
  - wait: 20s
  - kubectl: delete serviceaccount,configmap mailer -n store
answers:
  actors: [deployment-controller, replicaset-controller, scheduler, kubelet, replicaset-controller, deployment-controller]
  direct: 0
  missing: 2
  stopped: "${cart},${mail}"
expect: {fails: [your-turn/cart, your-turn/mail]}
