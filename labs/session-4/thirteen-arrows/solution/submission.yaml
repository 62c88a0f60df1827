# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: thirteen-arrows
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
    only: {cart: 3}
    kubectl: rollout resume deployment cart -n store
  - task: your-turn
    only: {cart: 7}
    kubectl: patch deployment cart -n store -p '{"spec":{"template":{"spec":{"schedulerName":null}}}}'
  - task: your-turn
    only: {mail: 5}
    kubectl: set serviceaccount deployment mail mail -n store
  - task: your-turn
    only: {mail: 9}
    kubectl: patch deployment mail -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"mail","envFrom":[{"configMapRef":{"name":"mail"}}]}]}}}}'
answers:
  actors: [deployment-controller, replicaset-controller, scheduler, kubelet, replicaset-controller, deployment-controller]
  direct: 0
  missing: 2
  stopped: "${cart},${mail}"
equivalent:
  - mutants: [step-2.create.manifest.spec.replicas]
    because:
      en: The arrows are the same for any number of pods.
      ko: Pod가 몇 개든 화살표는 같습니다.
