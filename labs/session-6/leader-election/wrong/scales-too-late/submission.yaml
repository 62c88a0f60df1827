# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leader-election
# Scales only after the old leader has given up. Later removes the cause, but also powers off a worker.
steps:
  - fault: {id: frozen, pause: controllerManager/leader}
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
  - fastForward: 20s
  - heal: frozen
  - fastForward: 15s
  - scale: {kind: Deployment, name: web, replicas: 4}
  - {task: your-turn, kubectl: delete validatingadmissionpolicy migration --ignore-not-found}
  - kubectl: delete pod migration -n kube-system --ignore-not-found
  - kubectl: delete lease ${lease} -n kube-system
  - fault: {id: worker, powerOff: node/worker2}
  - fastForward: 20s
answers:
  seconds:
    cel: "(timestamp(sets[0].metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp)).getSeconds()"
    objects: {web: {kind: Deployment, name: web}, sets: {kind: ReplicaSet, labelSelector: app=web}}
  refused: 409
expect: {fails: [race/surplus, your-turn/leaders]}
