# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: thirteen-arrows
# Creates web with a server-side apply and other labels, and runs more replicas than the last task asks for.
steps:
  - fault: {id: apart, partition: "scheduler | controllerManager | kubelet/worker2 | kubelet/worker1"}
  - request:
      method: PATCH
      type: apply
      path: /apis/apps/v1/namespaces/default/deployments/web?fieldManager=mine
      body:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          selector: {matchLabels: {app: nginx}}
          template:
            metadata: {labels: {app: nginx}}
            spec: {containers: [{name: server, image: "docker.io/library/nginx:1.27"}]}
  - {task: cut, fault: {id: deaf, partition: "controllerManager | apiServer"}}
  - scale: {kind: Deployment, name: web, replicas: 3}
  - {task: heal, heal: deaf}
  - task: your-turn
    kubectl: delete deployment cart mail -n store
  - kubectl: create deployment cart -n store --image=nginx --replicas=3
  - kubectl: create deployment mail -n store --image=nginx --replicas=3
  - kubectl: set env deployment mail -n store --from=configmap/mail
  - wait: 20s
answers:
  actors: [deployment-controller, replicaset-controller, scheduler, kubelet, replicaset-controller, deployment-controller]
  direct: 0
  missing: 2
  stopped: "${cart},${mail}"
